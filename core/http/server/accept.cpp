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

void endJsonLineForCurl(const Request& request, Response& response) {
  const std::string_view body = response.body.view();
  if (response.contentType != kJson || body.empty() || body.ends_with('\n')) return;
  const std::string* agent = request.headers.find("User-Agent");
  if (agent == nullptr || !agent->starts_with("curl/")) return;
  for (const Header& header : response.headers)
    if (header.name == "Content-Encoding") return;
  response.body = Body(std::string(body) + '\n');
}

}  // namespace clusterkit::http
