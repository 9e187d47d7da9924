#include "clients/cpp/client/groups/worker_requests.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "base/units.hpp"
#include "base/utf8.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/common/query.hpp"
#include "os/waits.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kMaxWorkerWait = 30s;
constexpr Duration kMaxWaitWithLoads = 5s;  // The leader averages loads over about 30 s.
constexpr Duration kFirstWorkerPause = 50ms;
constexpr std::size_t kMaxReasonBytes = 200;  // The cluster keeps no more.

}  // namespace

WorkerRequests::WorkerRequests(const std::string& group, const WorkerOptions& options, std::string run)
    : path_("/v1/groups/" + http::percentEncode(group) + "/workers/" + http::percentEncode(options.id)),
      run_(std::move(run)),
      options_{options.partitions, options.id, options.ttl, options.weight, options.address, options.zone},
      maxPartitions_(options.maxPartitions),
      namesPartitions_(options.partitions != 0) {}

// Returns how long a node may take in addition to the wait. A leader whose log makes no progress responds to
// a release after 500 ms.
Duration WorkerRequests::responseTimeout() const {
  return std::clamp<Duration>(options_.ttl / 10, std::clamp<Duration>(options_.ttl / 4, 250ms, 750ms), 10s);
}

// Each renewal has everything that a join needs, because the cluster may have forgotten the run.
NodeRequest WorkerRequests::renewal(const WorkerState::Request& request) {
  JsonText json;
  json.beginObject().field("run", run_).field("version", request.version);
  json.field("ttl", formatDuration(options_.ttl)).field("weight", options_.weight);
  json.field("address", options_.address).field("zone", options_.zone);
  if (namesPartitions_ && !request.leaving) json.field("partitions", options_.partitions);
  if (request.confirms) json.field("partitions", request.partitionCount).flag("create", false);
  if (maxPartitions_ != 0) json.field("max_partitions", maxPartitions_);
  if (!request.failed.empty()) {
    json.key("failed").beginArray();
    for (const WorkerState::Failure& one : request.failed) {
      json.beginObject().field("partition", one.partition).field("epoch", one.epoch);
      json.field("reason", cutUtf8(one.reason, kMaxReasonBytes)).endObject();
    }
    json.endArray();
  }
  if (request.leaving) json.flag("leaving", true);
  json.key("released").beginArray();
  // Numbered partitions always fit. During a split, a parent and its children must be in one request.
  const std::size_t limit = request.partitionCount != 0 ? request.released.size() : kMaxList;
  for (std::size_t i = 0; i < std::min(request.released.size(), limit); ++i) {
    const WorkerState::Grant& grant = request.released[i];
    json.beginObject().field("partition", grant.partition).field("epoch", grant.epoch).endObject();
  }
  json.endArray();
  if (!loads_.empty()) writeLoads(json);
  const auto wait = std::chrono::floor<std::chrono::milliseconds>(
      std::min(request.wait, loads_.empty() ? kMaxWorkerWait : kMaxWaitWithLoads));
  return {.method = http::Method::post,
          .target = path_ + "?wait=" + std::to_string(wait.count()) + "ms",
          .body = json.endObject().take(),
          .silence = wait + responseTimeout()};
}

void WorkerRequests::writeLoads(JsonText& json) {
  json.key("load").beginObject();
  auto load = loads_.upper_bound(lastLoad_);
  for (std::size_t left = std::min(loads_.size(), kMaxList); left > 0; --left, ++load) {
    if (load == loads_.end()) load = loads_.begin();
    std::array<char, 32> text{};
    const auto end =
        std::to_chars(text.data(), text.data() + text.size(), load->second, std::chars_format::scientific, 6);
    json.key(load->first).raw(std::string_view(text.data(), end.ptr));
    lastLoad_ = load->first;
  }
  json.endObject();
}

NodeRequest WorkerRequests::leave() const {
  return {.method = http::Method::del, .target = path_ + "?run=" + run_, .silence = responseTimeout()};
}

WorkerState::Response WorkerRequests::parseResponse(const http::ClientAnswer& answer) {
  return read([&] {
    const JsonBody body(answer.body);
    const std::uint64_t millis = std::min<std::uint64_t>(body.requiredNumber("lease_ms"), 24h / 1ms);
    WorkerState::Response response{body.requiredNumber("version"), std::chrono::milliseconds(millis), {}};
    for (const JsonBody& grant : body.objects("grants"))
      response.grants.push_back(
          {grant.requiredText("partition"), grant.requiredNumber("epoch"), grant.flag("release") == true});
    response.partitionCount = static_cast<std::uint32_t>(body.number("partition_count").value_or(0));
    return response;
  });
}

WorkerRequests::Refusal WorkerRequests::refusalOf(const http::ClientAnswer& response,
                                                  const ClientError& error) {
  const std::string& code = error.code();
  if (!isFinal(response) || code == "bad_answer") return Refusal::Outage;
  if (code == "worker_ended" || code == "worker_runs" || code == "group_in_use") return Refusal::Ended;
  return response.status == 404 ? Refusal::NoGroup : Refusal::NeedsOperator;
}

bool WorkerRequests::groupIsMissing() {
  return options_.partitions != 0 && !std::exchange(namesPartitions_, true);
}

// In an outage the next node is asked at once, until all were asked.
Duration WorkerRequests::pauseAfter(Refusal refusal, std::size_t failures, std::size_t nodes) const {
  if (refusal == Refusal::Outage && failures % nodes != 0) return {};
  const std::size_t rounds = refusal == Refusal::Outage ? failures / nodes : failures;
  const Duration maxPause =
      std::clamp<Duration>(options_.ttl / (refusal == Refusal::NeedsOperator ? 10 : 40), kFirstWorkerPause,
                           refusal == Refusal::NeedsOperator ? 5s : 1s);
  return backoffPause(rounds - 1, kFirstWorkerPause, maxPause);
}

}  // namespace clusterkit
