#include "tls_transport.hpp"

#include "exchange.hpp"
#include "net/bound_name.hpp"
#include "net/endpoint.hpp"
#include "net/named_key.hpp"

namespace clusterkit::tls_transport {

TlsTransport::TlsTransport(const Setup& setup)
    : host_(setup.host),
      settings_(readSettings(setup.config)),
      firstCredentials_(readCredentials(settings_.files, net::readBoundName(setup.config.dataDir()))) {}

TlsTransport::~TlsTransport() = default;

Transport::Local TlsTransport::start(std::uint64_t localMember) {
  if (localMember == 0) throw Error(CK_INVALID, "member id 0 is not a member");
  if (started_) throw Error(CK_CONFLICT, "the transport has been started already");
  exchange_ = std::make_unique<Exchange>(host_, settings_, firstCredentials_, statistics_, localMember);
  started_ = true;
  Local local{net::advertisedEndpoint({settings_.listen.host, exchange_->port()}, settings_.advertise),
              net::namedKey(firstCredentials_.own.identity.name)};
  host_.log(CK_LOG_INFO, "transport_listening", {{"endpoint", local.endpoint}, {"keys", local.publicKey}});
  return local;
}

ck_status TlsTransport::setPeers(const ck_peer* peers, std::uint64_t count) {
  return exchange_ ? exchange_->setPeers({peers, count}) : CK_UNAVAILABLE;
}

ck_status TlsTransport::send(const ck_message* messages, std::uint64_t count, std::uint64_t& accepted) {
  accepted = 0;
  return exchange_ ? exchange_->send({messages, count}, accepted) : CK_UNAVAILABLE;
}

// Flushes first, because the last messages of a leaving node are those that hand its work over.
void TlsTransport::stop(ck_token token) {
  if (exchange_) exchange_->flush();
  exchange_.reset();
  host_.post([host = host_, token] { host.complete(token, CK_OK); });
}

}  // namespace clusterkit::tls_transport
