#include "consul/wire/credentials.hpp"

#include <optional>
#include <string>

#include "base/text.hpp"
#include "cluster/codec/token_text.hpp"
#include "http/common/query.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::string_view kAuthorization = "Authorization", kBearer = "Bearer ";

std::string tokenOf(const http::Request& head) {
  if (auto parameter = http::parameterIn(head.query, "token"); parameter && !parameter->empty())
    return *parameter;
  if (const std::string* header = head.headers.find("X-Consul-Token"); header && !header->empty())
    return *header;
  const std::string* value = head.headers.find(kAuthorization);
  if (value == nullptr || !equalsIgnoreCase(std::string_view(*value).substr(0, kBearer.size()), kBearer))
    return {};
  return std::string(trimmed(std::string_view(*value).substr(kBearer.size())));
}

}  // namespace

http::Request withToken(const http::Request& head, bool accessClosed) {
  const std::string token = tokenOf(head);
  http::Request out = head;
  out.headers = {};
  for (const http::Header& header : head.headers.all())
    if (!equalsIgnoreCase(header.name, kAuthorization)) out.headers.add(header.name, header.value);
  if (!token.empty() && (accessClosed || parseToken(token)))
    out.headers.add(kAuthorization, std::string(kBearer) + token);
  return out;
}

}  // namespace clusterkit::consul
