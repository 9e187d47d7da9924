#include "host/ports/transport_plugin.hpp"

#include "host/instance/plugin_call.hpp"
#include "host/ports/transport_inbox.hpp"

namespace clusterkit {

namespace {

constexpr std::size_t kEndpointBytes = 128;

HostServices& withTransportUpcalls(HostServices& host, void* plugin) {
  host.offer(CK_TRANSPORT_HOST, &TransportUpcalls::table, plugin);
  return host;
}

}  // namespace

TransportPort::Plugin::Plugin(TransportPort& owner, const ck_component& component, const ck_config& config)
    : port(owner),
      host(nameOf(component, config), owner.parts_,
           [this](Failure why) {
             if (this != &port.active())
               why.text = "the other transport, " + host.name().id + ": " + why.text;
             if (port.onFatal_) port.onFatal_(why);
           }),
      instance(component, config, withTransportUpcalls(host, this), owner.parts_.log),
      table(static_cast<const ck_transport_1*>(instance.table(CK_TRANSPORT_KIND, sizeof(ck_transport_1)))),
      self(instance.self()),
      meters(host, owner.parts_) {}

TransportPort::Plugin::~Plugin() {
  if (phase == Phase::Running || phase == Phase::Stopping) instance.abandon();
}

TransportAddress TransportPort::Plugin::start(MemberId local) {
  phase = Phase::StartFailed;
  char endpoint[kEndpointBytes + 1] = {};  // The extra byte ends the text even if the plugin does not.
  ck_span key{};
  ck_error error = makeError(CK_OK, "");
  ck_status status = CK_OK;
  {
    PluginCall call(meters.start);
    status = table->start(self, local.value, endpoint, &key, &error);
  }
  if (status != CK_OK) throw PluginError(host.name(), "start", toStatus(status), textOf(error));
  phase = Phase::Running;
  return {endpoint, std::string(view(key))};
}

void TransportPort::Plugin::stop(CallHandler done) {
  phase = Phase::Stopping;
  const ck_token token = port.parts_.tokens.issue(
      {&host.name(), Status::Unavailable}, [this, done = std::move(done)](CallOutcome outcome) mutable {
        if (outcome.ok()) phase = Phase::Stopped;
        port.parts_.tokens.cancelAll(host.name());
        done(std::move(outcome));
      });
  if (token == 0) return;
  PluginCall call(meters.stop);
  table->stop(self, token);
}

bool TransportPort::Plugin::setPeers(const std::map<MemberId, DeclaredPeer>& peers) {
  std::vector<ck_peer> all;
  all.reserve(peers.size());
  for (const auto& [member, wanted] : peers) {
    all.push_back(toAbi(wanted.peer));
    if (wanted.onDemand) all.back().flags = CK_PEER_ON_DEMAND;
  }
  ck_status status = CK_OK;
  {
    PluginCall call(meters.setPeers);
    status = table->set_peers(self, all.data(), all.size());
  }
  if (status != CK_OK)
    port.parts_.log.error("peers_refused",
                          {{"plugin", host.label()}, {"status", clusterkit::name(toStatus(status))}});
  return status == CK_OK;
}

std::uint64_t TransportPort::Plugin::maxMessage() const {
  const OnPluginStack onStack(host.label(), "max_message");
  const std::uint64_t whole = table->max_message(self);
  return whole > 0 ? whole - 1 : 0;
}

}  // namespace clusterkit
