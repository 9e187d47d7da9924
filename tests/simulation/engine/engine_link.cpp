#include "simulation/engine/engine_link.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "log/engine_consensus.hpp"
#include "simulation/world/components.hpp"

namespace clusterkit::sim {
namespace {

class EngineLink final : public etcd::Engine {
 public:
  EngineLink(Host host, const EngineLinkParts& parts) : host_(host), parts_(parts), etcd_(*parts.etcd) {}

  void start() override { self_ = std::make_shared<EngineLink*>(this); }
  void stop() override {
    self_.reset();
    watch_.reset();
  }

  void read(std::vector<etcd::KeyRange> ranges, Callback done) override {
    call([ranges = std::move(ranges)](FakeEtcd& etcd) { return etcd.read(ranges); }, std::move(done));
  }
  void write(etcd::Transaction transaction, Callback done) override {
    call([t = std::move(transaction)](FakeEtcd& etcd) { return etcd.write(t); }, std::move(done));
  }
  void grant(std::chrono::seconds ttl, Callback done) override {
    call([ttl](FakeEtcd& etcd) { return etcd.grant(ttl); }, std::move(done));
  }
  void renew(etcd::LeaseId lease, Callback done) override {
    call([lease](FakeEtcd& etcd) { return etcd.renew(lease); }, std::move(done));
  }
  void revoke(etcd::LeaseId lease, Callback done) override {
    call([lease](FakeEtcd& etcd) { return etcd.revoke(lease); }, std::move(done));
  }

  void watch(etcd::KeyRange range, Watcher changed) override {
    changed_ = std::move(changed);
    const auto onChanges = [this](std::vector<etcd::Change> changes) {
      lastDeliveryAt_ = std::max(lastDeliveryAt_, now() + delay());  // in their order
      onLoop(lastDeliveryAt_,
             [this, changes = std::move(changes)]() mutable { changed_(std::move(changes)); });
    };
    watch_ =
        std::make_shared<FakeEtcd::Watch>(FakeEtcd::Watch{parts_.member, std::move(range), onChanges, {}});
    etcd_.watch(watch_);
  }

  void reclaim() override {}
  etcd::EngineLimits limits() const override { return etcd_.limits; }
  etcd::EngineState state() const override { return etcd_.state; }

 private:
  MonotonicTime now() const { return etcd_.scheduler().now(); }
  Duration delay() { return etcd_.dice().between(etcd_.weather.delayMin, etcd_.weather.delayMax); }

  void onLoop(MonotonicTime when, Task task) {
    parts_.loop.timerAt(when, [this, alive = std::weak_ptr(self_), task = std::move(task)]() mutable {
      if (alive.expired() || !parts_.power.isOn()) return;
      try {
        task();
      } catch (...) {
        host_.fatal(currentError());
      }
    });
  }

  void respond(MonotonicTime when, Callback done, etcd::Response response) {
    onLoop(when, [done = std::move(done), r = std::move(response)]() mutable { done(std::move(r)); });
  }

  // A request that has left lands whatever becomes of its node.
  void call(std::function<etcd::Response(FakeEtcd&)> request, Callback done) {
    if (!parts_.power.spend()) return;
    const EngineWeather& weather = etcd_.weather;
    Dice& dice = etcd_.dice();
    const MonotonicTime deadline = now() + weather.timeout;
    const bool reaches = etcd_.reaches(parts_.member);
    if (reaches ? dice.chance(weather.refusedPercent) : dice.oneIn(2))
      return respond(now() + delay(), std::move(done), responseOf(etcd::Outcome::NotDone));
    if (reaches && etcd_.denies)
      return respond(now() + delay(), std::move(done), responseOf(etcd::Outcome::Denied));
    const bool isLost = !reaches || dice.chance(weather.lostPercent);
    const bool isLate = dice.chance(weather.latePercent);
    if (isLost || isLate || dice.chance(weather.lostPercent))
      respond(deadline, std::exchange(done, nullptr), responseOf(etcd::Outcome::Unknown));
    if (isLost && !isLate) return;
    const MonotonicTime landsAt =
        isLate ? deadline + dice.between(Duration(), weather.lateMax) : now() + delay();
    etcd_.scheduler().at(landsAt, [&etcd = etcd_, life = etcd_.life(), alive = std::weak_ptr(self_),
                                   request = std::move(request), done = std::move(done)]() mutable {
      etcd::Response response = etcd.life() == life ? request(etcd) : responseOf(etcd::Outcome::Unknown);
      const auto self = alive.lock();
      if (self && done)
        (*self)->respond((*self)->now() + (*self)->delay(), std::move(done), std::move(response));
    });
  }

  Host host_;
  const EngineLinkParts& parts_;
  FakeEtcd& etcd_;
  std::shared_ptr<EngineLink*> self_;  // while it is started
  std::shared_ptr<FakeEtcd::Watch> watch_;
  Watcher changed_;
  MonotonicTime lastDeliveryAt_;
};

class OnFakeEtcd final : public etcd::EngineConsensus {
 public:
  static const void* extension(const char* wanted) { return extensionOf<OnFakeEtcd>(wanted); }
  explicit OnFakeEtcd(const Setup& setup)
      : EngineConsensus(setup.host, partsOf<EngineLinkParts>(setup).settings,
                        std::make_unique<EngineLink>(setup.host, partsOf<EngineLinkParts>(setup))) {}
};

}  // namespace

const ck_component& etcdComponent() {
  static const ck_component component =
      tracked<OnFakeEtcd>(sdk::component<OnFakeEtcd, sdk::ConsensusTraits<OnFakeEtcd>::iface>(
          CK_CONSENSUS_KIND, "etcd", "the log on a fake etcd", "1",
          CK_COMPONENT_DETERMINISTIC | CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT));
  return component;
}

}  // namespace clusterkit::sim
