#include "node/local_member.hpp"

#include <utility>

#include "base/exit_code.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "datadir/old_copy_mark.hpp"
#include "net/named_key.hpp"
#include "node/settings_view.hpp"
#include "os/alarm.hpp"

namespace clusterkit {

LocalMember::LocalMember(NodeBase& base, Startup& startup, const Settings& settings)
    : base_(base),
      startup_(startup),
      settings_(settings),
      self_(describe(settings)),
      duties_({base.loop, base.log, base.coordinator, startup.stack().transport(),
               startup.stack().consensus(), &base.planner, &base.applier},
              controllerOptions(settings), {describeCluster(base.loop), self_, settings.cluster.access}),
      gate_(base.coordinator, duties_),
      status_(base.loop, base.coordinator, base.metrics,
              {self_.id, self_.name, self_.member, self_.httpAddress, startup.self(), self_.boot,
               startup.previousBoot(), startup.plugins().views()}),
      api_(base.loop, base.coordinator, gate_, base.metrics, base.eventLines, self_.id, status_),
      announcer_(base.loop, base.coordinator, gate_, base.log, self_),
      membershipLog_(base.coordinator, status_, base.log),
      services_(base.loop, base.coordinator, cluster_, base.log,
                {self_.id, self_.member, self_.boot, settings.node.dataDir}, configuredServices(settings)),
      serverWatch_(base.loop, base.coordinator, base.log, configuredServices(settings).rules,
                   [this](const std::set<MemberId>& nodes) { duties_.onServersStopped(nodes); }),
      settingsCheck_(base.loop, base.coordinator, base.log,
                     {clusterFacts(settings), settings.given, settings.rebalance, exposure()}),
      accessMemory_(base.coordinator, startup.stack().store(), base.log),
      machines_(base.loop, base.workers, settings.cluster.seeds),
      sourceRecorder_(base.loop, base.workers, base.coordinator, machines_, base.log,
                      {self_.member, self_.boot}) {
  base.coordinator.addObserver(machines_);
  status_.expose(exposure());
  status_.setDeclinesVote(self_.declinesVote);
  status_.onOldCopy([this] { markOldCopy(); });
  duties_.readLagFrom([this] { return status_.lease().isLagging(bootNow()); });
  duties_.onNews([this](const NodeConditions& news) {
    status_.notice([&](StatusTracker::Notices& notices) { notices.news = news; });
  });
}

void LocalMember::loadMarks(UniqueFunction<void()> done) {
  startup_.stack().store().getMeta(
      kOldCopyMarkName, [this, done = std::move(done)](Result<std::optional<std::string>> mark) mutable {
        if (!mark) return base_.fail(kExitStore, mark.failure().text);
        if (mark.value() == hex64(startup_.identity().cluster.value)) status_.reportOldCopy();
        accessMemory_.load(std::move(done));
      });
}

void LocalMember::markOldCopy() {
  base_.log.error("old_copy", {{"what", facade::kOldCopyAdvice}});
  if (base_.isEnding()) return;
  startup_.stack().store().putMeta(
      kOldCopyMarkName, hex64(startup_.identity().cluster.value),
      [&log = base_.log](const CallOutcome& outcome) {
        if (!outcome.ok())
          log.error("old_copy", {{"what", "a restart may forget this finding: " + outcome.text}});
      });
}

NodeSpec LocalMember::describe(const Settings& settings) const {
  NodeSpec spec;
  spec.id = settings.node.id;
  spec.member = startup_.identity().member;
  spec.boot = startup_.identity().boot;
  spec.name = settings.node.name;
  spec.httpAddress = advertisedHttp(settings.http);
  spec.transportAddress = startup_.transport().endpoint;
  spec.transportKey = startup_.transport().publicKey;
  spec.zone = settings.node.zone;
  spec.weight = settings.node.weight;
  spec.declinesVote = !settings.node.voter;
  spec.version = versionWithLevel(kVersion, kNewestLevel);
  for (const ServiceSettings& service : settings.services) {
    spec.services.push_back(serviceSpec(service));
    if (!service.record.checks.empty()) spec.checkedServices.push_back(idOnNode(spec.services.back()));
  }
  return spec;
}

ClusterFacts LocalMember::describeCluster(EventLoop& loop) const {
  ClusterFacts facts = clusterFacts(settings_);
  facts.id = startup_.identity().cluster;
  loop.random(&facts.seed, sizeof facts.seed);
  return facts;
}

Exposure LocalMember::exposure() const {
  const auto listen = settings_.transport.values.find("listen");
  const std::string& transport =
      listen != settings_.transport.values.end() ? listen->second.text : startup_.transport().endpoint;
  const std::string& key = startup_.transport().publicKey;
  const bool certificates = net::nameInKey(key).has_value();
  return {.api = settings_.http.listen,
          .transport = parseAddress(transport).value_or(Address{"localhost"}),
          .consul = settings_.consul.listen.value_or(Address{"localhost"}),
          .tls = !settings_.http.tls.certificate.empty(),
          .consulTls = settings_.consul.tls,
          .access = settings_.cluster.access,
          .secret = certificates ? !settings_.cluster.secrets.empty() : !key.empty(),
          .certificates = certificates};
}

void LocalMember::described(const NodeSpec& self) {
  self_ = self;
  status_.setDeclinesVote(self.declinesVote);
  announcer_.describe(self);
}

void LocalMember::reconfigure() {
  duties_.configure(controllerOptions(settings_));
  services_.configure(configuredServices(settings_));
  serverWatch_.configure(configuredServices(settings_).rules);
  status_.expose(exposure());
}

void LocalMember::endConsensus(const std::string& problem) {
  status_.endConsensus(problem);
  api_.answerWaiting();
}

void LocalMember::stop() {
  serverWatch_.stop();
  status_.stop();
  api_.answerWaiting();
}

}  // namespace clusterkit
