#include "cli/groups/group_responses.hpp"

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cli/common/answers.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// Of one well-formed character.
unsigned codePointOf(std::string_view bytes) {
  unsigned point = static_cast<unsigned char>(bytes[0]) & (bytes.size() == 1 ? 0x7fU : 0x7fU >> bytes.size());
  for (const char next : bytes.substr(1)) point = point << 6 | (static_cast<unsigned char>(next) & 0x3fU);
  return point;
}

// C1 controls; separators of lines, embeddings and overrides; isolates.
bool steersTerminal(unsigned point) {
  return (point >= 0x80 && point <= 0x9f) || (point >= 0x2028 && point <= 0x202e) ||
         (point >= 0x2066 && point <= 0x2069);
}

}  // namespace

std::string groupTarget(const std::string& group) { return "/v1/groups/" + http::percentEncode(group); }

std::string groupResponse(const http::ClientAnswer& response) {
  const auto refusal = response.status == 404 ? http::refusalIn(response) : std::nullopt;
  return refusal && refusal->message == "there is no such path" ? checked(response, "groups")
                                                                : checked(response);
}

std::string printable(std::string_view text) {
  const std::string line = oneLine(text);  // well-formed
  std::string out;
  for (std::string_view rest = line; !rest.empty();) {
    const std::string_view character = rest.substr(0, utf8SequenceLength(rest));
    rest.remove_prefix(character.size());
    if (const unsigned point = codePointOf(character); steersTerminal(point))
      out.append("\\u").append(
          hexOfBytes(std::string{static_cast<char>(point >> 8), static_cast<char>(point)}));
    else
      out += character;
  }
  return out;
}

}  // namespace clusterkit::cli
