// GET /v1/groups; GET, PUT, DELETE /v1/groups/{group}; a group's loads, pins and drains; POST …/resume.
#include <map>
#include <mutex>

#include "api/common/api_answers.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/list_size.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/state_reads.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/common/subjects.hpp"
#include "api/common/topology_view.hpp"
#include "api/groups/group_json.hpp"
#include "api/groups/routes.hpp"
#include "base/api_states.hpp"
#include "cluster/apply/groups/group_split.hpp"

namespace clusterkit::http {
namespace {

// This fits the maximum number of tasks with the longest names.
constexpr std::size_t kMaxGroupBody = 3 * 1024 * 1024;
constexpr std::size_t kMaxGroupValues = 4 * kMaxPartitionsOfGroup;  // The JSON has three lists of tasks.
constexpr std::size_t kMaxPinBody = 4096;

SetGroup parseGroupSettings(const JsonBody& body, const std::string& group) {
  body.allowOnly({"partitions", "tasks", "add_tasks", "remove_tasks", "grace", "delay", "max_ttl",
                  "release_timeout", "tolerance", "paused", "allow_empty"});
  SetGroup command{group, parseCount(body, "partitions")};
  const auto tasks = [&body](std::string_view field) {
    std::vector<std::string> names = body.texts(field);
    if (names.size() > kMaxPartitionsOfGroup)
      refuseRequest(std::string(field) + " may have 16384 names, it has " + std::to_string(names.size()));
    return names;
  };
  if (body.has("tasks")) command.tasks = TaskList{tasks("tasks")};
  command.addedTasks = tasks("add_tasks");
  command.removedTasks = tasks("remove_tasks");
  command.grace = parseTime(body, "grace");
  command.delay = parseTime(body, "delay");
  command.maxTtl = parseTime(body, "max_ttl");
  command.releaseTimeout = parseTime(body, "release_timeout");
  command.tolerance = parseCount(body, "tolerance");
  command.paused = body.flag("paused");
  command.allowEmpty = body.flag("allow_empty");
  return command;
}

// Returns a warning if the count changes under running workers without a split, or an empty string.
std::string overlapWarning(const ClusterState& state, const SetGroup& command) {
  const Group* group = state.groups.find(command.group);
  if (group == nullptr || group->kind != GroupKind::Numbered) return {};
  const std::uint32_t count = command.partitions.value_or(group->partitions);
  if (count == group->partitions || state.runningWorkers(group->name) == 0 ||
      startsSplit(state, *group, command))
    return {};
  std::string reason = "removed partitions are still being released";
  if (count % group->partitions != 0)
    reason = std::to_string(count) + " is not a multiple of " + std::to_string(group->partitions);
  return "keys can overlap between workers until all of them use the new count, because " + reason;
}

Response groupsPage(const ClusterState& state, const std::string& prefix, const std::string& after,
                    std::uint64_t limit) {
  auto group = after >= prefix ? state.groups.after(after) : state.groups.from(prefix);
  const auto more = [&] { return group && group->key.starts_with(prefix); };
  JsonText json;
  json.beginObject().key("groups").beginArray();
  std::string last;
  for (; limit > 0 && more(); --limit, ++group) {
    beginGroup(json, group->value);
    json.endObject();
    last = group->key;
  }
  json.endArray().flag("has_more", more());
  if (more()) json.field("next_after", last);
  Response response = jsonResponse(json.endObject().take());
  response.position = positionOf(state);
  return response;
}

// Caches the maps of groups for all clients of one HTTP loop. The loop's render thread uses the cache, too.
class GroupMaps {
 public:
  // The ETag is the same on every node. The cluster's id distinguishes generations.
  static std::string etagOf(const ClusterState& state, const Group& group) {
    return "\"" + hex64(state.facts->id.value) + "-" + std::to_string(group.version.value) + "\"";
  }

  // Returns null unless the map of this version has been written.
  Bytes find(const ClusterState& state, const Group& group) const {
    const std::lock_guard lock(mutex_);
    const auto known = maps_.find(group.name);
    return known != maps_.end() && known->second.etag == etagOf(state, group) ? known->second.bytes : nullptr;
  }

  Bytes of(const ClusterState& state, const Group& group) {
    if (Bytes known = find(state, group)) return known;
    Bytes bytes = std::make_shared<const std::string>(groupMapJson(state, group));
    const std::lock_guard lock(mutex_);
    std::erase_if(maps_, [&state](const auto& one) { return state.groups.find(one.first) == nullptr; });
    maps_[group.name] = {bytes, etagOf(state, group)};
    return bytes;
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::string, CachedBody> maps_;
};

// Waits until the map differs from the client's.
class MapPoll final : public LongPoll {
 public:
  MapPoll(const Cluster& api, GroupMaps& maps, std::string group, std::string known, bool waits,
          StreamAuthorization permit)
      : api_(api),
        maps_(maps),
        group_(std::move(group)),
        known_(std::move(known)),
        waits_(waits),
        permit_(std::move(permit)) {}

  void describe(Interest& interest) const override { interest.subjects = {subjectOf(Topic::Group, group_)}; }

  std::optional<Response> look() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    postponed_ = isSlow(*state);
    if (postponed_) return std::nullopt;
    if (!isKnown(*state)) return response(*state);
    if (waits_) requireNotStalled(api_);
    return std::nullopt;
  }
  Response giveUp() override { return response(*api_.reader.state()); }
  Continuation offloaded(bool last) override {
    if (!postponed_ && !(last && isSlow(*api_.reader.state()))) return {};
    return [poll = *this](Responder& to) { to.respond(poll.response(*poll.api_.reader.state())); };
  }

 private:
  bool isKnown(const ClusterState& state) const {
    return matchesEtag(known_, GroupMaps::etagOf(state, requireGroup(state, group_)));
  }

  bool isSlow(const ClusterState& state) const {
    const Group* group = state.groups.find(group_);
    return group != nullptr && group->partitions + group->workers > kMaxInlineEntries && !isKnown(state) &&
           maps_.find(state, *group) == nullptr;
  }

  Response response(const ClusterState& state) const {
    const Group& group = requireGroup(state, group_);
    Response response;
    response.cacheControl = kRevalidate;
    response.with("ETag", GroupMaps::etagOf(state, group));
    response.position = positionOf(state);
    if (isKnown(state))
      response.status = 304;
    else
      response.body = Body(maps_.of(state, group));
    return response;
  }

  const Cluster& api_;
  GroupMaps& maps_;
  const std::string group_, known_;
  const bool waits_;
  const StreamAuthorization permit_;
  bool postponed_ = false;  // look() has left a large map to the render thread
};

class GroupsHandler {
 public:
  explicit GroupsHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void show(Call& call);
  void showLoads(Call& call) const;
  void showDrained(Call& call) const;
  void set(Call& call) const;
  void remove(Call& call) const;
  void pin(Call& call) const;
  void change(Call& call, CommandBody command) const;

  const Cluster& api_;
  GroupMaps maps_;
};

void GroupsHandler::addTo(Router& router) {
  const RequiredAccess reads = RequiredAccess::readGroup(), writes = RequiredAccess::writeGroup();
  const std::string group = "/v1/groups/{group}", pinned = group + "/partitions/{partition}/pin";
  router.add(
      {Method::get, "/v1/groups", RequiredAccess::readGroups(), 0, [this](Call& call) { list(call); }});
  router.add({Method::get, group, reads, 0, [this](Call& call) { show(call); }});
  router.add({Method::put, group, writes, kMaxGroupBody,
              offloadLargeBodies(api_, [this](Call& call) { set(call); })});
  router.add({Method::del, group, writes, 0, [this](Call& call) { remove(call); }});
  router.add({Method::get, group + "/load", reads, 0, [this](Call& call) { showLoads(call); }});
  router.add({Method::get, group + "/drained", reads, 0, [this](Call& call) { showDrained(call); }});
  router.add({Method::post, group + "/resume", writes, 0,
              [this](Call& call) { change(call, ResumeGrants{call.path[0]}); }});
  router.add({Method::put, pinned, writes, kMaxPinBody, [this](Call& call) { pin(call); }});
  router.add({Method::del, pinned, writes, 0, [this](Call& call) {
                change(call, PinPartition{call.path[0], call.path[1]});
              }});
}

void GroupsHandler::list(Call& call) const {
  const Query query(call.request.query, {"prefix", "after", "limit", "consistency"});
  const std::uint64_t limit = query.number("limit", kDefaultEntries, 1, kMostEntries);
  listFromState(
      api_, call, query,
      [limit](const ClusterState& state) { return limit > kMaxInlineEntries && isLargeMap(state.groups); },
      [prefix = query.text("prefix").value_or(""), after = query.text("after").value_or(""),
       limit](const ClusterState& state) { return groupsPage(state, prefix, after, limit); });
}

// This always uses a poll, so that a large map is not written on the node loop.
void GroupsHandler::show(Call& call) {
  const Query query(call.request.query, {"wait", "consistency"});
  const Duration wait = waitIn(query, Duration{});
  const MonotonicTime until = std::chrono::steady_clock::now() + wait;
  const std::string* etag = call.request.headers.find("If-None-Match");
  auto begin = [this, until, wait, group = call.path[0], known = etag != nullptr ? *etag : std::string(),
                permit = StreamAuthorization(call, *api_.reader.state())](Responder& to, LogIndex) {
    to.poll(until, std::make_unique<MapPoll>(api_, maps_, group, known, wait > Duration(), permit));
  };
  if (query.choice("consistency", {"linearizable", "local"}) != 0) return begin(call.responder, {});
  api_.proposer.readBarrier(clusterDeadline(), withAnswer<LogIndex>(call.responder, std::move(begin)));
}

void GroupsHandler::showLoads(Call& call) const {
  const Query query(call.request.query, {});
  if (api_.reader.state()->groups.find(call.path[0]) == nullptr) requireCurrentState(call);
  requireGroup(*api_.reader.state(), call.path[0]);
  auto done = withAnswer<std::vector<PartitionLoad>>(
      call.responder, [this, name = call.path[0]](Responder& to, std::vector<PartitionLoad> loads) {
        const bool large = requireGroup(*api_.reader.state(), name).partitions > kMaxInlineEntries;
        respondWithList(api_, to, large, [name, loads = std::move(loads)](const ClusterState& state) {
          return jsonResponse(groupLoadsJson(state, requireGroup(state, name), loads));
        });
      });
  facade::groupLoads(api_, call.path[0], clusterDeadline(), std::move(done));
}

// The changes of a map omit these IDs, because up to 1,000 of them would burden every router.
void GroupsHandler::showDrained(Call& call) const {
  const Query query(call.request.query, {"consistency"});
  answerFromState(api_, call, query, [name = call.path[0]](const ClusterState& state) {
    JsonText json;
    json.beginObject().key("drained_ids").beginArray();
    for (const std::string& id : requireGroup(state, name).drainedIds) json.string(id);
    Response response = jsonResponse(json.endArray().endObject().take());
    response.position = positionOf(state);
    return response;
  });
}

void GroupsHandler::set(Call& call) const {
  const Query query(call.request.query, {"force"});
  const std::string& name = call.path[0];
  SetGroup command = parseGroupSettings(JsonBody::parseLimited(jsonIn(call.request), kMaxGroupValues), name);
  const bool force = query.flag("force");
  if (command.partitions) requireCurrentState(call);
  const std::string warning = overlapWarning(*api_.reader.state(), command);
  command.force = force || !warning.empty();
  proposeWith(
      api_, call, writeOptionsByRequest(call), std::move(command),
      [this, name, warning](const Outcome& outcome) {
        const auto state = api_.reader.state();
        JsonText json;
        beginGroup(json, requireGroup(*state, name));
        json.flag("created", outcome.version == outcome.index.value).field("index", outcome.index.value);
        if (!warning.empty()) json.key("warnings").beginArray().string(warning).endArray();
        return jsonResponse(json.endObject().take());
      });
}

void GroupsHandler::remove(Call& call) const {
  const Query query(call.request.query, {"force"});
  const std::string& name = call.path[0];
  proposeFor(api_, call, DeleteGroup{name, query.flag("force")}, [this, name](const Outcome& outcome) {
    const auto state = api_.reader.state();
    const Group* group = state->groups.find(name);
    JsonText json;
    json.beginObject()
        .field("name", name)
        .field("state",
               toString(group != nullptr && group->deleting ? GroupStatus::Deleting : GroupStatus::Deleted));
    return jsonResponse(json.field("index", outcome.index.value).endObject().take());
  });
}

void GroupsHandler::pin(Call& call) const {
  const Query query(call.request.query, {});  // as on every route, this is checked before the body
  const JsonBody body(jsonIn(call.request));
  body.allowOnly({"worker"});
  change(call, PinPartition{call.path[0], call.path[1], body.requiredText("worker")});
}

void GroupsHandler::change(Call& call, CommandBody command) const {
  const Query query(call.request.query, {});
  proposeFor(api_, call, std::move(command), respondWithIndex);
}

}  // namespace

void addGroupsRoutes(Router& router, const Backends& backends) {
  router.mount<GroupsHandler>(backends.cluster);
}

}  // namespace clusterkit::http
