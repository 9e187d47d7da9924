#include "log/node/context.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "log/wire/codec.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {
namespace {

// The space in a transaction for keys, conditions and headers, assuming the longest prefix.
constexpr std::uint64_t kBesideTheValue = 4096;
constexpr std::uint64_t kBesideTheCommand = 16u << 10;  // The overhead of a forwarded command.

std::uint64_t newRun(const Host& host) {
  std::uint64_t run = 0;
  host.random(&run, sizeof run);
  return run | 1;
}

}  // namespace

Context::Context(Host services, const LogSettings& options, Engine& outside, const ck_cluster_boot& boot,
                 std::function<void()> step)
    : host(services),
      settings(options),
      engine(outside),
      cluster(boot.cluster),
      self(memberOf(boot.local)),
      local(localRunOf(services)),
      run(newRun(services)),
      keys(options.prefix, boot.cluster),
      health(options.lease),
      up(services.iface<ck_consensus_host_1>(CK_CONSENSUS_HOST)),
      step_(std::move(step)),
      timer_(services, [this] { handle([] {}); }) {
  if (up == nullptr) throw Error(CK_UNSUPPORTED, "the host offers no " CK_CONSENSUS_HOST);
  store = up->store(cx(), &storeSelf);
  transport = up->transport(cx(), &transportSelf);
  if (store == nullptr || transport == nullptr)
    throw Error(CK_UNSUPPORTED, "the consensus etcd needs a store and a transport, the host offers none");
  checkMessageSize(options, transport->max_message(transportSelf));
}

// A follower forwards each command to its leader in one message.
void checkMessageSize(const LogSettings& options, std::uint64_t taken) {
  const std::uint64_t sent = options.maxEntry + kBesideTheCommand;
  if (taken < sent)
    throw Error(CK_INVALID, "the transport takes messages of " + std::to_string(taken) +
                                " bytes at most, but max_entry needs " + std::to_string(sent) +
                                ": raise transport.max_message, or lower it");
}

MonotonicTime Context::clock() const { return MonotonicTime(Duration(host.now())); }

bool Context::enter() {
  if (std::exchange(running_, true)) return false;
  now_ = clock();
  return true;
}

// Most events postpone a deadline. The timer is not moved then, and fires once without effect.
void Context::settle() {
  while (std::exchange(again_, false) && !stopped_) {
    wakeAt_ = MonotonicTime::max();
    step_();
  }
  running_ = false;
  if (stopped_ || wakeAt_ == MonotonicTime::max() || (timer_.running() && timerAt_ <= wakeAt_)) return;
  timerAt_ = wakeAt_;
  timer_.startAt(static_cast<std::uint64_t>(wakeAt_.time_since_epoch().count()));
}

bool Context::due(MonotonicTime when) {
  if (now_ >= when) return true;
  wakeAt_ = std::min(wakeAt_, when);
  return false;
}

void Context::stop() {
  stopped_ = true;
  timer_.cancel();
}

Engine::Callback Context::noting(Health::Call call, Engine::Callback done) {
  return [this, call, done = std::move(done)](Response response) {
    handle([&] {
      health.note(call, response, now_);
      done(std::move(response));
    });
  };
}

void Context::read(std::vector<KeyRange> ranges, Engine::Callback done) {
  const std::size_t count = ranges.size();
  engine.read(
      std::move(ranges), [count, noted = noting(Health::Call::Read, std::move(done))](Response response) {
        if (response.outcome == Outcome::Done && response.records.size() != count) {
          response.outcome = Outcome::Unknown;
          response.text = "etcd responded to a read with other ranges than were requested: see its log";
        }
        noted(std::move(response));
      });
}

void Context::write(Transaction transaction, Engine::Callback done) {
  const auto call = transaction.puts.empty() ? Health::Call::Delete : Health::Call::Put;
  engine.write(std::move(transaction), noting(call, std::move(done)));
}

void Context::grant(Engine::Callback done) {
  engine.grant(settings.lease, noting(Health::Call::Grant, std::move(done)));
}

void Context::renew(LeaseId id, Engine::Callback done) {
  engine.renew(id, noting(Health::Call::Renew, std::move(done)));
}

Transaction Context::owned() const { return {{{keys.owner(), encodeOwner(cluster)}}, {}, {}}; }

Transaction Context::fenced(const Leader& leader) const {
  Transaction transaction = owned();
  transaction.conditions.push_back({keys.leader(), encode(leader)});
  return transaction;
}

std::uint64_t Context::largestValue() const { return engine.limits().transactionBytes - kBesideTheValue; }

ck_token Context::expect(std::function<void(StoreResult)> done) {
  Expected& call = expected_.emplace_back(Expected{this, std::move(done), {}});
  call.place = std::prev(expected_.end());
  const auto completed = [](void* arg, const ck_result* result) noexcept {
    const Expected& waiting = *static_cast<Expected*>(arg);
    Context& context = *waiting.context;
    std::list<Expected> finished;
    finished.splice(finished.end(), context.expected_, waiting.place);
    try {
      StoreResult taken{result->status, result->value0, Buffer(result->payload_take), result->error.msg};
      context.handle([&] { waiting.done(std::move(taken)); });
    } catch (...) {
      context.host.fatal(currentError());
    }
  };
  return up->expect(cx(), completed, &call);
}

}  // namespace clusterkit::etcd
