#include "consul/wire/errors.hpp"

namespace clusterkit::consul {
namespace {

int statusHere(http::ErrorCode code) {
  const int status = http::statusOf(code);
  if (status == 401) return 403;  // to Consul's clients, 401 says that there are no tokens at all
  const bool passes = status == 409 || status == 429 || status > 501;
  return passes ? 500 : status;
}

}  // namespace

http::Response errorResponse(const http::Error& error) {
  http::Response response;
  response.status = statusHere(error.code);
  response.contentType = http::kPlainText;
  response.body = http::Body(error.message);
  return response;
}

void requireDatacenter(const std::string& asked, const std::string& here) {
  if (!asked.empty() && asked != here) fail("No path to datacenter");
}

void fail(std::string text) {
  throw http::RequestError(http::ErrorCode::internal, std::move(text), http::Applied::no);
}

}  // namespace clusterkit::consul
