#include "http/parser/original_path.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

// Throws RequestError for a malformed encoding.
std::vector<std::string> normalSegments(std::string_view path) {
  const std::string decoded = percentDecode(path, PlusSign::Literal, "the path");
  std::vector<std::string> segments;
  for (std::size_t begin = 0; begin < decoded.size();) {
    const std::size_t end = std::min(decoded.find('/', begin), decoded.size());
    std::string segment = decoded.substr(begin, end - begin);
    begin = end + 1;
    if (segment == ".." && !segments.empty() && segments.back() != "..")
      segments.pop_back();
    else if (!segment.empty() && segment != ".")
      segments.push_back(std::move(segment));
  }
  return segments;
}

}  // namespace

std::optional<Error> restoreOriginalPath(Request& request) try {
  const std::string* original = request.headers.find(kPathHeader);
  if (original == nullptr || *original == request.path) return std::nullopt;
  const auto fitsInPath = [](char c) { return c > ' ' && c <= '~' && c != '?' && c != '#'; };
  if (!original->starts_with('/') || !std::ranges::all_of(*original, fitsInPath))
    refuseRequest(std::string(kPathHeader) + " must be a percent-encoded path, it is " + inQuotes(*original));
  if (normalSegments(*original) != normalSegments(request.path))
    refuseRequest("a proxy has changed the path " + inQuotes(*original) + " to " + inQuotes(request.path) +
                  "; it may only remove its own prefix");
  request.path = *original;
  return std::nullopt;
} catch (const RequestError& refused) {
  return refused.error();
}

}  // namespace clusterkit::http
