#include "etcd/watch.hpp"

#include <algorithm>
#include <utility>

#include "etcd/messages.hpp"
#include "os/waits.hpp"

namespace clusterkit::etcd::v3 {
namespace {

constexpr std::chrono::milliseconds kMinWatchPause{30}, kMaxWatchPause{960};

}  // namespace

Watch::Watch(Host host, const Settings& settings, Client& client, Rpc& rpc)
    : host_(host), settings_(settings), client_(client), rpc_(rpc), timer_(host, [this] { prepare(); }) {}

void Watch::begin(KeyRange range, Engine::Watcher changed) {
  range_ = std::move(range);
  changed_ = std::move(changed);
  wanted_ = true;
  reopen();
}

void Watch::reopen() {
  if (wanted_ && !preparing_) timer_.startAt(host_.now());
}

void Watch::stop() {
  wanted_ = false;
  timer_.cancel();
}

// A stream has no deadline and cannot log in again. So a read first finds an endpoint and a token that work.
void Watch::prepare() {
  rpc_.closeStream();
  preparing_ = true;
  client_.send({kTxn, readRequest({{range_.key, ""}})}, [this](const Result& result) {
    preparing_ = false;
    result.fault == Fault::None ? open(result.endpoint) : retry();
  });
}

void Watch::open(std::size_t endpoint) {
  // The deadline for creating the watch.
  timer_.startAt(host_.now() + 3 * static_cast<std::uint64_t>(settings_.timeout.count()));
  rpc_.openStream(
      {endpoint, kWatch, watchRequest(range_), client_.token()},
      [this, endpoint](const std::string& bytes) { received(endpoint, bytes); },
      [this, endpoint](const RpcReply& reply) {
        lost(reply.code == RpcCode::Ok ? Fault::Broken : faultOf(reply), endpoint, reply.message);
      });
}

void Watch::received(std::size_t endpoint, const std::string& bytes) {
  std::optional<WatchResponse> response = parseWatchResponse(bytes);
  if (!response) return lost(Fault::Garbled, endpoint, {});
  if (response->canceled)
    return lost(faultOf({RpcCode::Unavailable, response->reason, {}}), endpoint, response->reason);
  if (response->created) {
    timer_.cancel();
    failures_ = 0;
    problem_.clear();
    if (endpoint != client_.endpoints().current()) reopen();
    changed_({});
  }
  if (wanted_ && !response->changes.empty()) changed_(std::move(response->changes));
}

void Watch::lost(Fault fault, std::size_t endpoint, std::string_view detail) {
  rpc_.closeStream();
  if (failures_ > 0) problem_ = "no watch: " + client_.failure(fault, endpoint, detail).line;
  retry();
}

void Watch::retry() {
  const std::chrono::nanoseconds pause = backoffPause(failures_++, kMinWatchPause, kMaxWatchPause);
  timer_.startAt(host_.now() + static_cast<std::uint64_t>(pause.count()));
}

}  // namespace clusterkit::etcd::v3
