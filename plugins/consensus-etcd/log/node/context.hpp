// What the parts of a running node share: its identity, the host, the engine, the time, and their scheduling.
//
// An event changes some state. Then steps run, in which every part examines the state and acts, until no part
// asks for another step. A part makes upcalls to the host only within a step.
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

// The result of an asynchronous call to the store. `text` is the error message.
struct StoreResult {
  ck_status status = CK_OK;
  std::uint64_t value0 = 0;
  Buffer payload;
  std::string text;
  bool ok() const { return status == CK_OK; }
};

// Throws Error if a transport with messages of `taken` bytes cannot forward the largest command.
void checkMessageSize(const LogSettings& options, std::uint64_t taken);

// Runs on the node loop. The settings and the engine must outlive it.
class Context {
 public:
  // Throws Error if the host lacks a service that the log needs, or if the transport's largest message is too
  // small for a command. `step` advances all parts once.
  Context(Host services, const LogSettings& options, Engine& outside, const ck_cluster_boot& boot,
          std::function<void()> step);
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  // Runs `event`, and then the steps. If it is called within an event or a step, it runs `event` and only
  // asks for another step. Does nothing after stop().
  template <class Event>
  void handle(Event&& event) {
    if (stopped_) return;
    const bool outermost = enter();
    event();
    again();
    if (outermost) settle();
  }
  // Asks for another step after the current event or step.
  void again() { again_ = true; }
  // Returns whether `when` has come. If not, it schedules a step for that time. The schedule is rebuilt in
  // each step, so a part must ask again in every step while it waits.
  bool due(MonotonicTime when);
  MonotonicTime now() const { return now_; }  // Returns the time at which the current event began.
  MonotonicTime clock() const;                // Reads the host's clock, for use outside of an event.
  void stepSoon() { timer_.startAt(host.now()); }
  void stop();  // No event runs afterwards.

  // These call the engine. Each response updates `health`, and runs `done` as an event.
  void read(std::vector<KeyRange> ranges, Engine::Callback done);
  void write(Transaction transaction, Engine::Callback done);
  void grant(Engine::Callback done);
  void renew(LeaseId id, Engine::Callback done);

  // Returns an empty transaction with the condition that this cluster owns the prefix.
  Transaction owned() const;
  // Returns owned() with the further condition that the key `leader` has this value.
  Transaction fenced(const Leader& leader) const;
  // Returns how many bytes of payload one transaction can put, apart from its keys and conditions.
  std::uint64_t largestValue() const;

  // Returns a token for one asynchronous call to the store or the host. Its completion runs `done` as an
  // event. An exception from `done` is fatal for the node.
  ck_token expect(std::function<void(StoreResult)> done);
  void* cx() const { return host.raw()->cx; }

  // Every pause is a fraction of the lease, so one option scales them all. The times below are for 3 s.
  Duration lease() const { return settings.lease; }
  Duration longPause() const { return lease() / 5; }     // 600 ms
  Duration beat() const { return lease() / 10; }         // 300 ms
  Duration shortPause() const { return lease() / 100; }  // 30 ms

  const Host host;
  const LogSettings& settings;
  Engine& engine;
  const std::uint64_t cluster;
  const Member self;
  const LocalRun local;
  const std::uint64_t run;  // Identifies this process. It is random, and never 0.
  const Keys keys;
  Health health;

  // The host's upcalls, the store and the transport. The tables are never null after construction.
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
