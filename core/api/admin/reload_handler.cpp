// POST /v1/node/reload: this node reloads its configuration.
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "base/json_text.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

void writeValue(JsonText& json, std::string_view name, const std::optional<std::string>& value) {
  json.key(name);
  value ? json.string(*value) : json.null();
}

void writeKeys(JsonText& json, std::string_view name, const std::vector<ReloadView::Key>& keys) {
  json.key(name).beginArray();
  for (const ReloadView::Key& key : keys) {
    json.beginObject().field("key", key.key);
    writeValue(json, "before", key.before);
    writeValue(json, "after", key.after);
    json.flag("secret", key.secret).endObject();
  }
  json.endArray();
}

Response reloadResponse(const ReloadView& view) {
  JsonText json;
  json.beginObject();
  writeKeys(json, "taken", view.taken);
  writeKeys(json, "restart", view.restart);
  json.key("cluster").beginArray();
  for (const ReloadView::ClusterKey& key : view.cluster)
    json.beginObject()
        .field("key", key.key)
        .field("configured", key.configured)
        .field("cluster", key.cluster)
        .field("reason", key.reason)
        .endObject();
  json.endArray().key("problems").beginArray();
  for (const std::string& problem : view.problems) json.string(problem);
  if (!view.notes.empty()) json.endArray().key("notes").beginArray();
  for (const std::string& note : view.notes) json.string(note);
  json.endArray().endObject();
  return jsonResponse(json.take());
}

class ReloadHandler {
 public:
  explicit ReloadHandler(ReloadApi& node) : node_(node) {}
  void addTo(Router& router);

 private:
  ReloadApi& node_;
};

void ReloadHandler::addTo(Router& router) {
  router.add(
      {Method::post, "/v1/node/reload", RequiredAccess::write(AccessArea::Admin), 0, [this](Call& call) {
         const Query none(call.request.query, {});
         node_.reload(std::string(call.by), answerTo<ReloadView>(call.responder, reloadResponse));
       }});
}

}  // namespace

void addReloadRoutes(Router& router, const Backends& backends) {
  router.mount<ReloadHandler>(backends.reload);
}

}  // namespace clusterkit::http
