#include "consul/wire/prepared_queries.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string>
#include <vector>

#include "base/json_body.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "consul/wire/errors.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::consul {
namespace {

using QueryFields = std::initializer_list<std::string_view>;

constexpr std::string_view kTemplateType = "name_prefix_match";

// `unserved` fields pass when they are empty: Go programs send every field.
void allowQueryFields(const JsonBody& body, QueryFields served, QueryFields unserved = {}) {
  for (const std::string& name : body.names()) {
    const auto isIt = [&name](std::string_view known) { return equalsIgnoreCase(name, known); };
    if (std::ranges::any_of(served, isIt)) continue;
    if (std::ranges::none_of(unserved, isIt))
      http::refuseRequest("Request decode failed: json: unknown field \"" + oneLine(name) + "\"");
    const std::string value = body.scalar(name).value_or("");
    if (!value.empty() && (body.isText(name) || (value != "false" && value != "[]")))
      http::refuseRequest(name + " is not supported in a prepared query; leave it out");
  }
}

JsonBody partOfQuery(const JsonBody& body, std::string_view name) {
  return body.object(name).value_or(JsonBody(""));
}

void readQueryTemplate(const JsonBody& body, PreparedQuery& query) {
  allowQueryFields(body, {"Type", "Regexp", "RemoveEmptyTags"});
  const std::string type = body.text("Type").value_or("");
  query.isTemplate = !type.empty();
  query.regexp = body.text("Regexp").value_or("");
  query.removeEmptyTags = body.flag("RemoveEmptyTags").value_or(false);
  if (query.isTemplate && type != kTemplateType)
    fail("failed compiling template: Bad Template.Type " + inQuotes(type));
  if (!query.isTemplate && (!query.regexp.empty() || query.removeEmptyTags))
    http::refuseRequest("Template.Regexp and Template.RemoveEmptyTags need Template.Type name_prefix_match");
}

void readQueryService(const JsonBody& body, PreparedQuery& query) {
  allowQueryFields(
      body,
      {"Service", "Failover", "OnlyPassing", "IgnoreCheckIDs", "Near", "Tags", "NodeMeta", "ServiceMeta"},
      {"Connect", "Namespace", "Partition", "Peer", "SamenessGroup"});
  query.service = body.text("Service").value_or("");
  query.onlyPassing = body.flag("OnlyPassing").value_or(false);
  query.ignoredChecks = body.texts("IgnoreCheckIDs");
  query.near = body.text("Near").value_or("");
  requireKnownNear(query.near);
  query.tags = body.texts("Tags");
  query.nodeMeta = partOfQuery(body, "NodeMeta").textMap();
  query.serviceMeta = partOfQuery(body, "ServiceMeta").textMap();
  const JsonBody failover = partOfQuery(body, "Failover");
  allowQueryFields(failover, {"NearestN", "Datacenters"}, {"Targets"});
  const std::uint64_t nearest = failover.number("NearestN").value_or(0);
  if (nearest > UINT32_MAX) http::refuseRequest("Failover.NearestN is above 4294967295");
  query.nearestDatacenters = static_cast<std::uint32_t>(nearest);
  query.datacenters = failover.texts("Datacenters");
}

void writeTextsOrNull(JsonText& json, const std::vector<std::string>& texts) {
  if (texts.empty()) {
    json.null();
    return;
  }
  json.beginArray();
  for (const std::string& text : texts) json.string(text);
  json.endArray();
}

void writeTextsOrNull(JsonText& json, const std::map<std::string, std::string>& texts) {
  if (texts.empty()) {
    json.null();
    return;
  }
  json.beginObject();
  for (const auto& [name, value] : texts) json.field(name, value);
  json.endObject();
}

}  // namespace

PreparedQuery parsePreparedQuery(std::string_view text) {
  const JsonBody body(text, JsonBody::Names::AnyCase);
  // Clients that modify a query that they have read send its indexes back.
  allowQueryFields(
      body, {"ID", "Name", "Session", "Template", "Service", "DNS", "CreateIndex", "ModifyIndex"}, {"Token"});
  PreparedQuery query;
  query.id = body.text("ID").value_or("");
  query.name = body.text("Name").value_or("");
  query.session = body.text("Session").value_or("");
  readQueryTemplate(partOfQuery(body, "Template"), query);
  readQueryService(partOfQuery(body, "Service"), query);
  const JsonBody dns = partOfQuery(body, "DNS");
  allowQueryFields(dns, {"TTL"});
  query.dnsTtl = dns.text("TTL").value_or("");
  if (!query.dnsTtl.empty() && !parseGoDuration(query.dnsTtl))
    fail("Invalid prepared query: Bad DNS TTL " + inQuotes(query.dnsTtl) + ": it must be a time such as 10s");
  return query;
}

void requireKnownNear(std::string_view near) {
  if (near == "_ip") http::refuseRequest("near _ip is not supported; use _agent or the name of a node");
}

void writePreparedQuery(JsonText& json, const PreparedQuery& query) {
  json.beginObject().field("ID", query.id).field("Name", query.name).field("Session", query.session);
  json.field("Token", "").key("Template").beginObject();
  json.field("Type", query.isTemplate ? kTemplateType : std::string_view()).field("Regexp", query.regexp);
  json.flag("RemoveEmptyTags", query.removeEmptyTags).endObject();
  json.key("Service").beginObject().field("Service", query.service).key("Failover").beginObject();
  json.field("NearestN", std::uint64_t{query.nearestDatacenters});
  writeTextsOrNull(json.key("Datacenters"), query.datacenters);
  json.endObject().flag("OnlyPassing", query.onlyPassing);
  writeTextsOrNull(json.key("IgnoreCheckIDs"), query.ignoredChecks);
  writeTextsOrNull(json.field("Near", query.near).key("Tags"), query.tags);
  writeTextsOrNull(json.key("NodeMeta"), query.nodeMeta);
  writeTextsOrNull(json.key("ServiceMeta"), query.serviceMeta);
  json.flag("Connect", false).endObject().key("DNS").beginObject().field("TTL", query.dnsTtl).endObject();
  json.field("CreateIndex", query.createdAt.value).field("ModifyIndex", query.changedAt.value).endObject();
}

}  // namespace clusterkit::consul
