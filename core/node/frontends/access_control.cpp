#include "node/frontends/access_control.hpp"

#include <system_error>

#include "node/frontends/operator_token.hpp"

namespace clusterkit {

std::shared_ptr<http::AccessControl> makeAccessControl(const Settings& settings, bool wasClosed, Log& log) {
  auto control =
      std::make_shared<http::AccessControl>([&log](const std::string& client, std::string_view what) {
        log.warn("client_limited", {{"client", client}, {"limit", what}});
      });
  control->wasClosed = wasClosed;
  control->limits.setMaxWritesPerSecond(settings.http.maxWritesPerSecond);
  try {
    OperatorToken token = writeOperatorToken(settings.node.dataDir, settings.node.id);
    control->operatorName = std::move(token.name);
    control->operatorHash = std::move(token.secretHash);
  } catch (const std::system_error& error) {
    log.warn("no_operator_token",
             {{"folder", settings.node.dataDir.string()}, {"reason", error.code().message()}});
  }
  return control;
}

}  // namespace clusterkit
