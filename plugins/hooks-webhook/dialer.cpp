#include "dialer.hpp"

#include <Poco/Exception.h>
#include <Poco/Net/SecureStreamSocket.h>
#include <Poco/Net/StreamSocketImpl.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <exception>
#include <optional>

#include "net/resolver.hpp"

namespace clusterkit::webhook {
namespace {

using Poco::Net::Context;
using Poco::Net::SecureStreamSocket;
using Poco::Net::StreamSocket;

constexpr const char* kTooLate = "did not connect in time";

Context::Ptr makeContext(const TlsSettings& tls) {
  Context::Params params;
  // Strict, since the relaxed mode accepts any certificate from a loopback address.
  params.verificationMode = tls.verify == Verify::Full ? Context::VERIFY_STRICT : Context::VERIFY_NONE;
  params.caLocation = tls.caFile;
  params.loadDefaultCAs = tls.caFile.empty();
  params.certificateFile = tls.certFile;
  params.privateKeyFile = tls.keyFile;
  params.cipherList = "HIGH:!aNULL:!MD5:!RC4";
  try {
    Context::Ptr context = new Context(Context::TLS_CLIENT_USE, params);
    context->requireMinimumProtocol(Context::PROTO_TLSV1_2);
    // OpenSSL drops a key that does not belong to the certificate without a word.
    if (!tls.keyFile.empty() && SSL_CTX_check_private_key(context->sslContext()) != 1)
      throw Error(CK_INVALID, "key_file: does not belong to the certificate in cert_file");
    return context;
  } catch (const Poco::Exception& error) {
    throw Error(CK_INVALID, "ca_file, cert_file or key_file: " + error.displayText());
  }
}

StreamSocket connectTo(net::Connecting& addresses, const net::Cancellation& patience) {
  StreamSocket socket(new Poco::Net::StreamSocketImpl(addresses.next(patience).release()));
  socket.setNoDelay(true);
  return socket;
}

}  // namespace

Dialer::Dialer(const Settings& settings)
    : target_(settings.target),
      connectTimeout_(settings.connectTimeout),
      tls_(target_.scheme == Scheme::Https ? makeContext(settings.tls) : nullptr) {}

std::unique_ptr<Connection> Dialer::dial(Watchdog& watchdog, std::uint64_t deadline) {
  net::Connecting addresses(lookUp(watchdog, deadline),
                            std::chrono::ceil<std::chrono::milliseconds>(connectTimeout_));
  const Watch watch(watchdog, deadline, [] {});
  std::exception_ptr refused;  // of an address that took a connection, but no handshake
  for (;;) {
    try {
      const StreamSocket socket = connectTo(addresses, [&watch] { watch.check(kTooLate); });
      return std::make_unique<Connection>(tls_ ? secured(socket, watchdog, deadline) : socket);
    } catch (const net::ConnectError& error) {
      if (refused) std::rethrow_exception(refused);
      if (error.error() == ETIMEDOUT) throw Expired(kTooLate);
      throw;
    } catch (const Stopped&) {
      throw;
    } catch (const std::exception&) {  // Poco's are
      if (watch.over()) throw;
      refused = std::current_exception();
    }
  }
}

std::vector<net::SocketAddress> Dialer::lookUp(Watchdog& watchdog, std::uint64_t deadline) const {
  const Watch watch(watchdog, std::min(deadline, watchdog.after(connectTimeout_)), [] {});
  return net::Resolver::system().resolve({target_.host, target_.port},
                                         [&watch] { watch.check("the name lookup took too long"); });
}

StreamSocket Dialer::secured(const StreamSocket& socket, Watchdog& watchdog, std::uint64_t deadline) const {
  // The socket outlives the watch: a descriptor that is closed under it may be somebody else's by then.
  const Watch watch(watchdog, std::min(deadline, watchdog.after(connectTimeout_)),
                    [fd = socket.impl()->sockfd()] { ::shutdown(fd, SHUT_RDWR); });
  std::optional<StreamSocket> secure;
  try {
    secure = shakeHands(socket);
  } catch (const std::exception&) {
    watch.check(kTooLate);
    throw;
  }
  watch.check(kTooLate);
  return *secure;
}

StreamSocket Dialer::shakeHands(const StreamSocket& socket) const {
  // An address is no server name (RFC 6066, section 3).
  Poco::Net::IPAddress address;
  const bool named = !Poco::Net::IPAddress::tryParse(target_.host, address);
  SecureStreamSocket secure = SecureStreamSocket::attach(socket, named ? target_.host : "", tls_);
  // attach() reports success also when the handshake has not ended, and has compared no name then.
  if (secure.completeHandshake() != 1) throw std::runtime_error("TLS: the handshake did not end");
  secure.verifyPeerCertificate(target_.host);
  return secure;
}

}  // namespace clusterkit::webhook
