// GET and PATCH of settings that belong to the cluster: /v1/cluster/settings, /v1/rebalance/settings.
#include <algorithm>
#include <stdexcept>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/settings/settings_group.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxSettingsBody = 4096;

bool hasEffect(std::string_view name, const Membership& membership) {
  return !membership.quorumOutside || name != "max_voters";
}

// Returns the index of the option with this name in `group`. Throws RequestError if no such option has an
// effect.
std::size_t optionNamed(const SettingsGroup& group, const Membership& membership, const std::string& name,
                        const std::string& value) {
  std::vector<std::string> names;
  for (const ck_option& option : group.options)
    if (hasEffect(option.name, membership)) names.emplace_back(option.name);
  const auto found = std::find_if(group.options.begin(), group.options.end(),
                                  [&](const ck_option& option) { return name == option.name; });
  if (found != group.options.end() && hasEffect(name, membership))
    return static_cast<std::size_t>(found - group.options.begin());
  const std::string given = oneLine(name) + " = " + inQuotes(value);
  const std::string allowed = "; allowed: " + joined(names);
  if (found != group.options.end())
    refuseRequest(given + " has no effect: the consensus has its quorum outside of the nodes" + allowed);
  if (std::find(group.fixed.begin(), group.fixed.end(), name) != group.fixed.end())
    refuseRequest(given + " cannot be set: it was fixed when the cluster was created" + allowed);
  const bool isCluster = &group == &clusterSettings();
  const SettingsGroup& other = isCluster ? rebalanceSettings() : clusterSettings();
  if (std::ranges::any_of(other.options, [&](const ck_option& option) { return name == option.name; }))
    refuseRequest(given + " is not a setting here: use clusterkit " + (isCluster ? "rebalance " : "") +
                  "settings, or PATCH " + other.target);
  const std::string nearest = nearestName(name, names);
  refuseRequest(given + " is not a setting" +
                (nearest.empty() ? "" : ", did you mean " + inQuotes(nearest) + "?") + allowed);
}

SettingsGroup::Values parseValues(const SettingsGroup& group, const Membership& membership,
                                  const JsonBody& body) {
  SettingsGroup::Values values;
  for (const auto& [name, value] : body.scalars())
    values.emplace_back(optionNamed(group, membership, name, value), value);
  const ck_option& example = group.options[hasEffect(group.options[1].name, membership) ? 1 : 0];
  if (values.empty())
    refuseRequest("name a setting and its new value, such as {\"" + std::string(example.name) + "\":\"" +
                  example.fallback + "\"}");
  return values;
}

// A client may write back everything that it has read, including a setting that the feature level does not
// allow yet.
void dropUnchangedNewSettings(const SettingsGroup& group, const ClusterState& state,
                              SettingsGroup::Values& values) {
  if (values.size() < 2 || !state.exists() || group.whyNone(state)) return;
  std::erase_if(values, [&](const auto& one) {
    return one.second == group.text(state, one.first) && notYet(state, group.change({one}, {}));
  });
}

class SettingsHandler {
 public:
  SettingsHandler(const Cluster& api, const SettingsGroup& group) : api_(api), group_(group) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void change(Call& call) const;
  Response answer(const ClusterState& state) const;

  const Cluster& api_;
  const SettingsGroup& group_;
};

void SettingsHandler::addTo(Router& router) {
  router.add({Method::get, group_.target, RequiredAccess::read(AccessArea::Admin), 0,
              [this](Call& call) { show(call); }});
  router.add({Method::patch, group_.target, RequiredAccess::write(AccessArea::Admin), kMaxSettingsBody,
              [this](Call& call) { change(call); }});
}

Response SettingsHandler::answer(const ClusterState& state) const {
  if (const auto refusal = group_.whyNone(state)) throw RequestError(errorOf(*refusal));
  JsonText json;
  json.beginObject();
  for (std::size_t i = 0; i < group_.options.size(); ++i) {
    const ck_option& option = group_.options[i];
    if (!hasEffect(option.name, *api_.reader.membership())) continue;
    const std::string text = group_.text(state, i);
    if (option.type == CK_TYPE_INT)
      json.field(option.name, parseDecimal(text).value_or(0));
    else if (option.type == CK_TYPE_BOOL)
      json.flag(option.name, text == "true");
    else
      json.field(option.name, text);
  }
  json.field("version", group_.version(state)).endObject();
  Response response = jsonResponse(json.take());
  response.position = positionOf(state);
  return response;
}

void SettingsHandler::show(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  call.responder.respond(answer(*state));
}

void SettingsHandler::change(Call& call) const {
  const Query query(call.request.query, {"cas"});
  SettingsGroup::Values values =
      parseValues(group_, *api_.reader.membership(), JsonBody(jsonIn(call.request)));
  CommandBody command;
  try {
    dropUnchangedNewSettings(group_, *api_.reader.state(), values);
    command = group_.change(values, query.number("cas"));
  } catch (const std::invalid_argument& fault) {
    refuseRequest(fault.what());
  }
  proposeFor(api_, call, std::move(command), [this](const Outcome&) { return answer(*api_.reader.state()); });
}

}  // namespace

void addSettingsRoutes(Router& router, const Backends& backends) {
  router.mount<SettingsHandler>(backends.cluster, rebalanceSettings());
  router.mount<SettingsHandler>(backends.cluster, clusterSettings());
}

}  // namespace clusterkit::http
