#include "consul/wire/errors.hpp"

#include <string_view>
#include <utility>

namespace clusterkit::consul {
namespace {

int statusHere(http::ErrorCode code) {
  const int status = http::statusOf(code);
  if (status == 401) return 403;  // to Consul's clients, 401 means that ACLs are disabled
  const bool passes = status == 409 || status == 429 || status > 501;
  return passes ? 500 : status;
}

// Clients look for these words to decide whether to retry.
std::string textHere(const http::Error& error) {
  switch (error.code) {
    case http::ErrorCode::noLeader: return "No cluster leader: " + error.message;
    case http::ErrorCode::unauthorized:
    case http::ErrorCode::forbidden:
      return (error.name == kInvalidTokenError ? "ACL not found: " : "Permission denied: ") + error.message;
    default: break;
  }
  return error.message;
}

// The first entry whose text is part of the path applies.
constexpr std::pair<std::string_view, std::string_view> kMissingNames[] = {
    {"/node/", "node name"},       {"/session/", "session"},           {"/state/", "check state"},
    {"/agent/check/", "check ID"}, {"/service/name/", "service name"}, {"/agent/", "service ID"},
    {"/service/", "service name"}, {"/checks/", "service name"}};

}  // namespace

http::Response errorResponse(const http::Error& error) {
  http::Response response;
  response.status = statusHere(error.code);
  response.contentType = http::kPlainText;
  response.body = http::Body(textHere(error));
  return response;
}

void requireDatacenter(const std::string& asked, const std::string& here) {
  if (!asked.empty() && asked != here) fail("No path to datacenter");
}

void refuseWithoutName(const std::string& path) {
  for (const auto& [part, name] : kMissingNames)
    if (path.find(part) != std::string::npos)
      http::refuseRequest("Missing " + std::string(name) + " after " + path);
  http::refuseRequest("Missing name after " + path);
}

void fail(std::string text) {
  throw http::RequestError(http::ErrorCode::internal, std::move(text), http::Applied::no);
}

}  // namespace clusterkit::consul
