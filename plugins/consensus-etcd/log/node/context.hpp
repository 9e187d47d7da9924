// What the parts of a running node share: who it is, the host, the engine, the time, and the rule by which they
// run. Each event changes some state; then `step` lets every part look at the state and act, until none asks
// for another round. A part never calls the host's upcalls outside of a step. Everything [loop].
#pragma once

#include <clusterkit/consensus.hpp>
#include <clusterkit/consensus_engine.hpp>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <functional>
#include <list>
#include <string>
#include <vector>

#include "log/engine.hpp"
#include "log/node/health.hpp"
#include "log/settings.hpp"
#include "log/wire/keys.hpp"
#include "log/wire/records.hpp"

namespace clusterkit::etcd {

// The result of a call of the store.
struct StoreResult {
  ck_status status = CK_OK;
  std::uint64_t value0 = 0;
  Buffer payload;
  std::string text;
  bool ok() const { return status == CK_OK; }
};

class Context {
 public:
  // Throws Error when the host lacks what the log needs.
  Context(Host services, const LogSettings& options, Engine& outside, const ck_cluster_boot& boot,
          std::function<void()> step);
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  // Runs an event, and the steps after it. An event that comes within a step only asks for another step.
  template <class Event>
  void handle(Event&& event) {
    if (stopped_) return;
    const bool outermost = enter();
    event();
    again();
    if (outermost) settle();
  }
  void again() { again_ = true; }
  // True when the time has come; otherwise there will be a step then.
  bool due(MonotonicTime when);
  MonotonicTime now() const { return now_; }  // read once for each event
  MonotonicTime clock() const;
  void stepSoon() { timer_.startAt(host.now()); }
  void stop();  // no event runs after it

  // The engine's calls; each response is an event.
  void read(std::vector<KeyRange> ranges, Engine::Callback done);
  void write(Transaction transaction, Engine::Callback done);
  void grant(Engine::Callback done);
  void renew(LeaseId id, Engine::Callback done);

  // An empty transaction that needs this cluster to own the prefix; with a leader, that it leads too.
  Transaction owned() const;
  Transaction fenced(const Leader& leader) const;
  std::uint64_t largestValue() const;  // that one transaction can put beside its conditions

  // A token for a call of the store, whose completion is an event.
  ck_token expect(std::function<void(StoreResult)> done);
  void* cx() const { return host.raw()->cx; }

  // Every pause is a share of the lease, so one option scales them all. These are for 5 s.
  Duration lease() const { return settings.lease; }
  Duration longPause() const { return lease() / 5; }     // 1 s
  Duration beat() const { return lease() / 10; }         // 500 ms
  Duration shortPause() const { return lease() / 100; }  // 50 ms

  const Host host;
  const LogSettings& settings;
  Engine& engine;
  const std::uint64_t cluster;
  const Member self;
  const LocalRun local;
  const std::uint64_t run;  // random, not 0
  const Keys keys;
  Health health;

  const ck_consensus_host_1* up = nullptr;
  const ck_store_1* store = nullptr;
  void* storeSelf = nullptr;
  const ck_transport_1* transport = nullptr;
  void* transportSelf = nullptr;

 private:
  struct Expected {
    Context* context;
    std::function<void(StoreResult)> done;
    std::list<Expected>::iterator place;
  };

  bool enter();
  void settle();
  Engine::Callback noting(Health::Call call, Engine::Callback done);

  std::function<void()> step_;
  MonotonicTime now_, wakeAt_, timerAt_;
  Timer timer_;
  std::list<Expected> expected_;
  bool running_ = false, again_ = false, stopped_ = false;
};

}  // namespace clusterkit::etcd
