#include "config/check_settings.hpp"

#include <sstream>

#include "net/url.hpp"
#include "services/spec/target_rules.hpp"
#include "tls/context.hpp"

namespace clusterkit {

CheckRules readChecks(const CheckedOptions& options) {
  CheckRules rules{options.flag("scripts"), options.flag("registered_scripts"), options.list("targets"),
                   options.has("authorities") ? options.text("authorities") : ""};
  if (rules.registeredScripts && !rules.scripts)
    throw options.fault("registered_scripts", "needs 'scripts = true'");
  try {
    const TargetRules checked(rules.targets);
    if (!rules.authorities.empty()) tls::Context::forClient({.authorities = rules.authorities});
  } catch (const tls::SetupError& error) {
    throw options.fault("authorities", std::string("cannot be used: ") + error.what());
  } catch (const std::invalid_argument& error) {
    throw options.fault("targets", std::string("is wrong: ") + error.what());
  }
  return rules;
}

std::optional<CheckSpec> readCheck(const CheckedOptions& options, const ServiceSettings& service,
                                   const CheckRules& rules) {
  const std::string& text = options.text("check");
  if (text != "script" && !options.text("check_command").empty())
    throw options.fault("check_command", "needs 'check = script'");
  if (text == "none") return std::nullopt;
  CheckSpec check;
  check.id = defaultCheckId(service.name, 0, 1);
  check.interval = options.duration("interval");
  check.deregisterAfter = options.duration("deregister_after");
  if (text == "ttl") return check;
  check.timeout = options.duration("timeout");
  if (text == "tcp") {
    check.kind = CheckKind::Tcp;
    check.target = toString(service.address);
  } else if (text == "script") {
    check.kind = CheckKind::Script;
    std::istringstream words(options.text("check_command"));
    words >> check.target;
    for (std::string word; words >> word;) check.arguments.push_back(word);
    if (std::string refusal = refusalOf(check, true, rules); !refusal.empty())
      throw options.fault("check_command", "cannot run: " + refusal);
  } else {
    check.kind = CheckKind::Http;
    check.target = text;
    if (!parseUrl(text))
      throw options.fault("check",
                          "is no check; allowed: none, ttl, tcp, script or http[s]://host:port/path");
  }
  if (const std::string fault = checkCheckSpec(check); !fault.empty())
    throw options.fault("check", "is wrong: " + fault);
  return check;
}

}  // namespace clusterkit
