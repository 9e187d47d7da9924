#include "http/server/accept.hpp"

#include <Poco/Net/MessageHeader.h>

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit::http {
namespace {

bool isWanted(const std::string& element, std::string_view mediaType) {
  std::string type;
  Poco::Net::NameValueCollection parameters;
  Poco::Net::MessageHeader::splitParameters(element, type, parameters);
  return equalsIgnoreCase(type, mediaType) &&
         parameters.get("q", "1").find_first_of("123456789") != std::string::npos;
}

bool isWantedIn(const Request& request, std::string_view field, std::string_view word) {
  for (const Header& header : request.headers.all()) {
    if (!equalsIgnoreCase(header.name, field)) continue;
    std::vector<std::string> elements;
    Poco::Net::MessageHeader::splitElements(header.value, elements);
    if (std::any_of(elements.begin(), elements.end(),
                    [&](const std::string& element) { return isWanted(element, word); }))
      return true;
  }
  return false;
}

}  // namespace

bool asksFor(const Request& request, std::string_view mediaType) {
  return isWantedIn(request, "Accept", mediaType);
}

bool acceptsGzip(const Request& request) { return isWantedIn(request, "Accept-Encoding", "gzip"); }

}  // namespace clusterkit::http
