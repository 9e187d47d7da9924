#include "node/listening.hpp"

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "node/settings_view.hpp"

namespace clusterkit {

std::unique_ptr<http::HttpServer> listenFor(const http::ServerOptions& options,
                                            const std::vector<http::RequestHandler*>& handlers,
                                            const std::string& where) {
  try {
    return std::make_unique<http::HttpServer>(options, handlers);
  } catch (const http::ListenError& error) {
    const bool inUse = error.reason() == http::ListenError::Reason::AddressInUse;
    throw NodeFailure(inUse ? kExitAddressInUse : kExitConfiguration, where + error.what());
  }
}

std::unique_ptr<dns::Server> dnsServer(const Settings& settings, const Coordinator& coordinator) {
  const std::string where = "[dns] listen = " + toString(*settings.dns.listen) + ": ";
  try {
    return std::make_unique<dns::Server>(
        dnsServerOptions(settings),
        [&coordinator](dns::Zone& zone, const dns::Question& question) {
          return zone.answer(*coordinator.state(), question);
        },
        [&coordinator] { return dns::Zone::changedAt(*coordinator.state()); });
  } catch (const std::system_error& error) {
    const bool inUse = error.code() == std::errc::address_in_use;
    throw NodeFailure(inUse ? kExitAddressInUse : kExitConfiguration, where + error.code().message());
  } catch (const std::runtime_error& error) {
    throw NodeFailure(kExitConfiguration, error.what());
  }
}

}  // namespace clusterkit
