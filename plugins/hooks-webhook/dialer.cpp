#include "dialer.hpp"

#include <cerrno>
#include <exception>

#include "net/connecting.hpp"
#include "net/resolver.hpp"

namespace clusterkit::webhook {
namespace {

constexpr const char* kTooLate = "did not connect in time";
constexpr http::ResponseParser::Options kResponses{.longestHead = 32 * 1024};

std::shared_ptr<const tls::Context> makeContext(const tls::Files& files) {
  using Of = tls::FileError::Of;
  try {
    return tls::Context::forClient(files);
  } catch (const tls::FileError& error) {
    const std::string key = error.of() == Of::Key           ? "key_file"
                            : error.of() == Of::Certificate ? "cert_file"
                                                            : "ca_file";
    throw Error(CK_INVALID, key + ": " + error.what());
  }
}

}  // namespace

Dialer::Dialer(const Settings& settings)
    : server_(settings.target.server),
      connectTimeout_(settings.connectTimeout),
      tls_(settings.target.secure ? makeContext(settings.tls) : nullptr) {}

std::unique_ptr<http::ClientConnection> Dialer::dial(http::WaitLimits limits) const {
  limits.tooLate = kTooLate;
  const http::WaitLimits lookup = limits.within(connectTimeout_, "the name lookup took too long");
  net::Connecting addresses(net::Resolver::system().resolve(server_, [&lookup] { lookup.check(); }),
                            std::chrono::ceil<std::chrono::milliseconds>(connectTimeout_));
  std::exception_ptr refused;  // of an address that took a connection, but no handshake
  for (;;) {
    try {
      auto connection =
          std::make_unique<http::ClientConnection>(addresses.next([&limits] { limits.check(); }), kResponses);
      if (tls_) connection->secure(tls_, server_.host, limits.within(connectTimeout_, kTooLate));
      return connection;
    } catch (const net::ConnectError& error) {
      if (refused) std::rethrow_exception(refused);
      if (error.error() == ETIMEDOUT)
        throw http::ExchangeError(http::ExchangeError::Cause::TimedOut, kTooLate);
      throw;
    } catch (const http::ExchangeError&) {
      limits.check();
      refused = std::current_exception();
    }
  }
}

}  // namespace clusterkit::webhook
