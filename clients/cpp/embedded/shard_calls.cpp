#include "clients/cpp/embedded/shard_calls.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include "base/utf8.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"

namespace clusterkit {
namespace {

constexpr Duration kShardHeartbeat = std::chrono::milliseconds(500);

}  // namespace

struct ShardCalls::Shared {
  std::mutex mutex;
  std::condition_variable changed;
  bool hasNews = false, isCanceled = false;
  std::optional<ProgramGrant> grant;

  template <class Change>
  void update(Change change) {
    const std::lock_guard lock(mutex);
    change();
    changed.notify_all();
  }
};

class ShardCalls::MapObserver final : public ClusterObserver {
 public:
  explicit MapObserver(std::shared_ptr<Shared> shared) : shared_(std::move(shared)) {}

  void onState(const ClusterState& state, Events) override {
    if (std::exchange(topologyIndex_, state.topologyIndex) != state.topologyIndex)
      shared_->update([this] { shared_->hasNews = true; });
  }
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  const std::shared_ptr<Shared> shared_;
  LogIndex topologyIndex_;
};

ShardCalls::ShardCalls(ShardOptions options, RunningNode& node)
    : options_(std::move(options)), node_(node), shared_(std::make_shared<Shared>()) {
  node_.addObserver(std::make_shared<MapObserver>(shared_));
  reporter_ = threadWithoutSignals([this] { keepReporting(); });
}

ShardCalls::~ShardCalls() {
  cancel();
  reporter_.join();
  for (auto& [id, call] : calls_) call.thread.join();
}

// A stop runs the program's own stop_callbacks, so no lock is held then.
void ShardCalls::cancel() {
  std::vector<std::stop_source> stops;
  shared_->update([&] {
    shared_->isCanceled = true;
    for (const auto& [id, call] : calls_) stops.push_back(call.stop);
  });
  for (std::stop_source& stop : stops) stop.request_stop();
}

void ShardCalls::awaitCalls() const {
  const auto isCaller = [](const auto& call) {
    return call.second.thread.get_id() == std::this_thread::get_id();
  };
  const auto hasEnded = [](const auto& call) { return call.second.hasEnded; };
  std::unique_lock lock(shared_->mutex);
  if (std::ranges::none_of(calls_, isCaller))
    shared_->changed.wait(lock, [&] { return std::ranges::all_of(calls_, hasEnded); });
}

std::string ShardCalls::refusal() const {
  const std::lock_guard lock(shared_->mutex);
  return refusal_;
}

void ShardCalls::keepReporting() {
  const std::string run = std::to_string(std::random_device()());
  Shared& shared = *shared_;
  for (;;) {
    node_.programs().reportProgram(
        {.program = options_.service, .run = run, .handled = kAllEvents, .calls = takeReport()},
        [kept = shared_](facade::Answer<ProgramGrant> answer) {
          kept->update([&] {
            kept->grant = answer ? answer.value() : ProgramGrant{.refusal = answer.failure().message};
          });
        });
    std::unique_lock lock(shared.mutex);
    shared.changed.wait(lock, [&] { return shared.grant || shared.isCanceled; });
    const ProgramGrant grant = std::exchange(shared.grant, std::nullopt).value_or(ProgramGrant());
    lock.unlock();
    apply(grant);
    lock.lock();
    shared.changed.wait_for(lock, kShardHeartbeat, [&] { return shared.hasNews || shared.isCanceled; });
    if (shared.isCanceled) return;
  }
}

// No report is lost within a process, so a result is sent once.
CallsReport ShardCalls::takeReport() {
  const std::lock_guard lock(shared_->mutex);
  shared_->hasNews = false;
  CallsReport report{node_.coordinator().state()->appliedIndex};
  for (auto next = calls_.begin(); next != calls_.end();) {
    const auto at = next++;
    Call& call = at->second;
    if (!call.hasEnded) {
      report.running.push_back(at->first);
      continue;
    }
    if (!call.stop.stop_requested()) report.finished.push_back({at->first, call.error});
    call.thread.join();
    calls_.erase(at);
  }
  return report;
}

void ShardCalls::apply(const ProgramGrant& grant) {
  if (!grant.refusal.empty() && grant.refusal != refusal())
    node_.log().error("callbacks_refused", {{"reason", grant.refusal}});
  std::unique_lock lock(shared_->mutex);
  if (shared_->isCanceled) return;
  refusal_ = grant.refusal;
  std::vector<std::stop_source> stops;
  for (const auto& [id, call] : calls_)
    if (std::ranges::count(grant.calls, id, &ProgramCall::id) == 0) stops.push_back(call.stop);
  for (const ProgramCall& wanted : grant.calls) {
    if (calls_.contains(wanted.id)) continue;
    Call* call = &calls_[wanted.id];
    call->thread = threadWithoutSignals([this, wanted, call] {
      std::optional<std::string> error = invoke(wanted, call->stop.get_token());
      shared_->update([&] {
        call->error = std::move(error);
        call->hasEnded = shared_->hasNews = true;
      });
    });
  }
  lock.unlock();
  for (std::stop_source& stop : stops) stop.request_stop();
}

std::optional<std::string> ShardCalls::invoke(const ProgramCall& call, const std::stop_token& stop) {
  const bool isMerge = call.kind == ProgramCall::Kind::Merge;
  std::string error;
  try {
    isMerge ? options_.merge(call.partition, call.source, stop) : options_.drop(call.partition, stop);
    return std::nullopt;
  } catch (const std::exception& thrown) {
    error = cutUtf8(thrown.what(), kMaxCopyErrorBytes);
  } catch (...) {
    error = "something that is not a std::exception";
  }
  if (!stop.stop_requested())
    node_.log().error(
        "callback_threw",
        {{"callback", isMerge ? "merge" : "drop"}, {"partition", call.partition}, {"what", error}});
  return error;
}

}  // namespace clusterkit
