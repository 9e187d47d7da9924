// GET /openapi.yaml, /v1/openapi.yaml: the copy of docs/openapi.yaml that the build has embedded.
#include "api/admin/routes.hpp"
#include "base/embedded_file.hpp"
#include "http/common/query.hpp"

namespace clusterkit {

std::span<const EmbeddedFile> openApiFiles();

namespace http {
namespace {

void serveDescription(Call& call) {
  const Query none(call.request.query, {});
  // All responses share one copy, which the first request makes.
  static const CachedBody body{std::make_shared<const std::string>(openApiFiles().front().bytes),
                               std::string(openApiFiles().front().etag)};
  Response response = cachedResponse(body, call.request);
  response.contentType = "application/yaml";
  call.responder.respond(std::move(response));
}

}  // namespace

void addOpenApiRoutes(Router& router) {
  for (const char* path : {"/openapi.yaml", "/v1/openapi.yaml"})
    router.add({Method::get, path, RequiredAccess::nothing(), 0, serveDescription});
}

}  // namespace http
}  // namespace clusterkit
