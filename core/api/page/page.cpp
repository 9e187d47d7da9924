#include "api/page/page.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include "api/common/topology_view.hpp"
#include "base/embedded_file.hpp"
#include "http/server/accept.hpp"

namespace clusterkit {
std::span<const EmbeddedFile> pageFiles();
}  // namespace clusterkit

namespace clusterkit::http {
namespace {

constexpr std::string_view kPageDirectory = "/ui/";
constexpr const char* kPagePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri "
    "'none'; "
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

// Returns null if the web UI has no such file.
const EmbeddedFile* pageFileAt(std::string_view path) {
  if (!path.starts_with(kPageDirectory)) return nullptr;
  const std::string_view name = path == kPageDirectory ? "index.html" : path.substr(kPageDirectory.size());
  const auto files = pageFiles();
  const auto found = std::find_if(files.begin(), files.end(),
                                  [name](const EmbeddedFile& file) { return file.name == name; });
  return found != files.end() ? &*found : nullptr;
}

std::string_view mediaTypeOfPageFile(std::string_view name) {
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  return name.ends_with(".svg") ? "image/svg+xml" : "text/html; charset=utf-8";
}

}  // namespace

bool asksForPage(const Request& head) {
  if (head.method != Method::get && head.method != Method::head) return false;
  if (head.path == "/") return asksFor(head, "text/html");
  return head.path == "/ui" || pageFileAt(head.path) != nullptr;
}

Response pageResponseTo(const Request& request) {
  const EmbeddedFile* file = pageFileAt(request.path);
  if (file == nullptr) {
    Response redirect{.status = 302,
                      .contentType = kPlainText,
                      .headers = {},
                      .body = "The web UI is at ui/\n",
                      .position = {}};
    return redirect.with("Location", "ui/");  // relative, because a proxy may add a path prefix
  }
  Response response =
      cachedResponse({std::make_shared<const std::string>(file->bytes), std::string(file->etag)}, request);
  response.contentType = mediaTypeOfPageFile(file->name);
  response.with("Content-Security-Policy", kPagePolicy).with("Referrer-Policy", "same-origin");
  response.with("X-Content-Type-Options", "nosniff");
  return response;
}

}  // namespace clusterkit::http
