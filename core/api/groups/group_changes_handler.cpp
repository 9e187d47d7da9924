// GET /v1/groups/{group}/map.
#include <utility>

#include "api/common/api_answers.hpp"
#include "api/common/list_size.hpp"
#include "api/common/map_cursor.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/common/subjects.hpp"
#include "api/groups/group_json.hpp"
#include "api/groups/routes.hpp"
#include "base/text.hpp"

namespace clusterkit::http {
namespace {

// Waits until the group has changed since the client's cursor.
class GroupChangesPoll final : public LongPoll {
 public:
  GroupChangesPoll(const Cluster& api, std::string group, MapCursor since, bool waits,
                   StreamAuthorization permit)
      : api_(api), group_(std::move(group)), since_(since), waits_(waits), permit_(std::move(permit)) {}

  // A node that is behind the cursor may find the group missing when it gets there, whatever the entry.
  void describe(Interest& interest) const override {
    if (!since_.isAheadOf(*api_.reader.state())) interest.subjects = {subjectOf(Topic::Group, group_)};
  }

  std::optional<Response> look() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    if (!hasNews(*state)) {
      if (waits_) requireNotStalled(api_);
      return std::nullopt;
    }
    postponed_ = isLarge(*state);
    return postponed_ ? std::nullopt : std::optional(response(*state));
  }
  Response giveUp() override { return response(*api_.reader.state()); }
  Continuation offloaded(bool last) override {
    if (!postponed_ && !(last && isLarge(*api_.reader.state()))) return {};
    return [poll = *this](Responder& to) { to.respond(poll.response(*poll.api_.reader.state())); };
  }

 private:
  bool hasNews(const ClusterState& state) const {
    if (since_.isAheadOf(state)) return false;
    return requireGroup(state, group_).version > since_.index || since_.cluster != state.facts->id;
  }

  bool needsAll(const ClusterState& state, const Group& group) const {
    return since_.cluster != state.facts->id || !state.changesOf(group).reaches(since_.index);
  }

  bool isLarge(const ClusterState& state) const {
    const Group* group = state.groups.find(group_);
    return group != nullptr && group->partitions + group->workers > kMaxInlineEntries &&
           (needsAll(state, *group) || state.changesOf(*group).hasMoreThan(kMaxInlineEntries, since_.index));
  }

  Response response(const ClusterState& state) const {
    if (since_.isAheadOf(state)) refuseCursorAhead();
    const Group& group = requireGroup(state, group_);
    const bool full = needsAll(state, group);
    JsonText json;
    if (full)
      beginGroupMap(json, state, group);
    else
      beginGroupChanges(json, state, group, state.changesOf(group).since(since_.index));
    json.field("cluster_id", hex64(state.facts->id.value));
    json.field("cursor", MapCursor{state.facts->id, group.version}.text()).flag("full", full);
    Response result = jsonResponse(json.endObject().take());
    result.position = positionOf(state);
    return result;
  }

  const Cluster& api_;
  const std::string group_;
  const MapCursor since_;
  const bool waits_;
  const StreamAuthorization permit_;
  bool postponed_ = false;  // look() has left the response to the render thread.
};

void followGroup(const Cluster& api, Call& call) {
  const Query query(call.request.query, {"since", "wait", "consistency"});
  const Duration wait = waitIn(query, Duration{});
  const GroupChangesPoll poll(api, call.path[0], parseMapCursor(query).value_or(MapCursor()),
                              wait > Duration(), StreamAuthorization(call, *api.reader.state()));
  auto begin = [poll, until = std::chrono::steady_clock::now() + wait](Responder& to, LogIndex) {
    to.poll(until, std::make_unique<GroupChangesPoll>(poll));
  };
  if (query.choice("consistency", {"linearizable", "local"}) != 0) return begin(call.responder, {});
  api.proposer.readBarrier(clusterDeadline(), withAnswer<LogIndex>(call.responder, std::move(begin)));
}

}  // namespace

void addGroupChangesRoutes(Router& router, const Backends& backends) {
  router.add({Method::get, "/v1/groups/{group}/map", RequiredAccess::readGroup(), 0,
              [&api = backends.cluster](Call& call) { followGroup(api, call); }});
}

}  // namespace clusterkit::http
