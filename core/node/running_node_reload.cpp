// What a running node does with a configuration that was read anew (reload.hpp). The parts that a row of the table calls
// reloadable are changed here.
#include <algorithm>
#include <utility>

#include "node/running_node.hpp"
#include "node/server_tls.hpp"
#include "node/settings_view.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
constexpr Duration kRecordLimit = 10s;  // for the cluster's record of this node

bool touches(const http::ReloadView& view, const std::string& section) {
  return std::any_of(view.taken.begin(), view.taken.end(),
                     [&](const http::ReloadView::Key& key) { return key.key.starts_with(section + "."); });
}

bool hasSink(const Settings& settings, const std::string& name) {
  return std::any_of(settings.sinks.begin(), settings.sinks.end(),
                     [&](const SinkSettings& sink) { return sink.rules.name == name; });
}

// What the configuration says and the cluster has otherwise.
std::vector<http::ReloadView::ClusterKey> notUsed(const Settings& wanted, const ClusterState& state) {
  std::vector<http::ReloadView::ClusterKey> out;
  if (!state.exists()) return out;
  for (const FixedFact& fact : differingFacts(clusterFacts(wanted), *state.facts))
    if (wanted.given.contains(fact.key))
      out.push_back({fact.key, fact.configured, fact.cluster, fact.reason});
  if (!state.rebalancePolicy) return out;
  for (const FixedFact& setting : differingSettings(wanted.rebalance, *state.rebalancePolicy))
    out.push_back({setting.key, setting.configured, setting.cluster, setting.reason});
  return out;
}

// Waits for several sinks that end or begin side by side.
struct Exchange {
  std::size_t open = 1;  // the one who begins them
  std::vector<std::string> problems;
  std::function<void(std::vector<std::string>)> done;

  void end() {
    if (--open == 0) done(std::move(problems));
  }
};

}  // namespace

void RunningNode::reload(std::function<void()> done) {
  reload_->reload({}, [done = std::move(done)](const http::Answer<http::ReloadView>&) { done(); });
}

// On a worker's thread. Nobody else changes the settings meanwhile: this one has the turn.
Reload::Prepared RunningNode::prepareReload() {
  Configuration fresh = extras_.source.read();
  Reload::Prepared out;
  out.view = changedKeys(settings_, plugins_, fresh);
  out.settings = settingsAfterReload(settings_, fresh.settings);
  for (std::size_t i = 0; i < out.settings.sinks.size(); ++i) {
    SinkSettings sink = out.settings.sinks[i];
    if (!touches(out.view, "sink." + sink.rules.name)) continue;
    const bool isNew = !hasSink(settings_, sink.rules.name);
    if (isNew && sink.rules.start == SinkStart::New) sink.rules.start = SinkStart::Next;
    out.sinks.push_back(probedSink(sink, fresh.plugins.sinks[i]));
  }
  out.tls = serverTls(out.settings, log_);
  out.wanted = std::move(fresh.settings);
  out.plugins = std::move(fresh.plugins.sinks);
  out.process = extras_.source.prepareProcess(out.settings);
  return out;
}

// The cluster's record of this node comes first: it is all that can be refused now.
void RunningNode::takeReload(Reload::Prepared& prepared, http::Callback<http::ReloadView> done) {
  if (failed_ || stopped_) return done(http::Failure{http::FailureKind::Unavailable, "the node is stopping"});
  const NodeRecord* record = coordinator_.current().findNode(identity_.member);
  if (record == nullptr && prepared.settings.cluster.seeds.empty() && !settings_.cluster.seeds.empty())
    return done(
        http::Failure{http::FailureKind::NotReady,
                      "[cluster] seeds = '': this node has not joined yet; restart it to found a cluster"});
  NodeSpec self = describeNode(prepared.settings);
  if (self == self_) return exchangeSinks(prepared, std::move(done));
  if (record == nullptr || record->spec.boot != self.boot)
    return done(
        http::Failure{http::FailureKind::NotReady,
                      "[node] and [service]: the cluster has yet to learn that this node runs; try again"});
  api_->propose(UpdateNode{self}, {loop_.now() + kRecordLimit, std::nullopt, prepared.by},
                [this, alive = lifetime_.watch(), &prepared, self,
                 done = std::move(done)](const http::Answer<Outcome>& answer) {
                  if (alive.expired()) return;
                  if (const auto* failure = std::get_if<http::Failure>(&answer)) return done(*failure);
                  const Outcome& outcome = std::get<Outcome>(answer);
                  if (!outcome.applied())
                    return done(http::Failure{http::FailureKind::Refused, outcome.message});
                  self_ = self;
                  announcer_->describe(self);
                  exchangeSinks(prepared, done);
                });
}

void RunningNode::exchangeSinks(Reload::Prepared& prepared, http::Callback<http::ReloadView> done) {
  auto exchange = std::make_shared<Exchange>();
  exchange->done = [this, &prepared, done = std::move(done)](std::vector<std::string> problems) {
    takeSettings(prepared);
    prepared.view.problems = std::move(problems);
    done(prepared.view);
  };
  const MonotonicTime deadline = loop_.now() + kTimeToEndSink;
  for (const SinkSettings& sink : settings_.sinks) {
    if (hasSink(prepared.settings, sink.rules.name)) continue;
    ++exchange->open;
    journal_->remove(sink.rules.name, deadline, [exchange] { exchange->end(); });
  }
  for (EventJournal::NewSink& sink : std::exchange(prepared.sinks, {})) {
    sink.by = prepared.by;
    const std::string name = sink.rules.name;
    if (!hasSink(settings_, name)) {
      try {
        journal_->add(std::move(sink));
      } catch (const PluginError& error) {
        exchange->problems.push_back("[sink." + name + "] " + error.what());
      }
      continue;
    }
    ++exchange->open;
    journal_->replace(std::move(sink), deadline, [exchange, name](const Result<SinkStatus>& result) {
      if (!result) exchange->problems.push_back("[sink." + name + "] " + result.failure().text);
      exchange->end();
    });
  }
  exchange->end();
}

// Nothing here can fail.
void RunningNode::takeSettings(Reload::Prepared& prepared) {
  const std::vector<std::string> seedsBefore = seeds();
  settings_ = std::move(prepared.settings);
  plugins_.sinks = std::move(prepared.plugins);
  prepared.process();
  prepared.view.cluster = notUsed(prepared.wanted, coordinator_.current());
  if (consul_) consul_->take(settings_, allowedHosts(), prepared.tls);
  server_->limit(serverOptions(settings_.http, std::move(prepared.tls)));
  access_->limits.setMaxWritesPerSecond(settings_.http.maxWritesPerSecond);
  for (http::Api& api : apis_) api.allowHosts(allowedHosts());
  duties_->configure(controllerOptions(settings_));
  services_->configure(configuredServices(settings_));
  listLocalSinks();
  takeSecrets();
  api_->expose(exposure());
  if (membershipCheck_) membershipCheck_->configure(joinQuestion(), otherSeeds());
  if (seeds() == seedsBefore) return;
  if (joiner_) joiner_->setSeeds(seeds());
  if (lookout_) lookout_->setSeeds(seeds());
}

// Of a transport that is to encrypt from now on, the restart takes care.
void RunningNode::takeSecrets() {
  questions_.change(clientAccessOf(settings_.http), settings_.cluster.secrets);
  memberGate_.setSecrets(settings_.cluster.secrets);
}

// A sink that was reloaded alone: the next reload finds nothing new in it.
void RunningNode::sinkTaken(ChosenSink sink) {
  const std::string& name = sink.settings.rules.name;
  std::vector<ChosenPlugin> plugins;
  for (std::size_t i = 0; i < settings_.sinks.size(); ++i)
    plugins.push_back(std::move(settings_.sinks[i].rules.name == name ? sink.plugin : plugins_.sinks[i]));
  plugins_.sinks = std::move(plugins);
  for (ConfigSection& section : settings_.sections)
    if (section.kind == "sink" && section.instance == name) section = sink.settings.section;
  for (SinkSettings& present : settings_.sinks)
    if (present.rules.name == name) present = std::move(sink.settings);
}

}  // namespace clusterkit
