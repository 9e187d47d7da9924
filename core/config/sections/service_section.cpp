#include "config/sections/service_section.hpp"

#include <algorithm>
#include <sstream>

#include "base/text.hpp"
#include "config/sections/keys.hpp"
#include "services/spec/check_target.hpp"
#include "services/spec/target_rules.hpp"
#include "tls/context.hpp"

namespace clusterkit {
namespace {

constexpr std::int64_t kMaxResults = 1'000'000;

constexpr SectionKey<ServiceSettings> kServiceKeys[] = {
    reloadable(withoutBlanks(
        requiredOption("address", CK_TYPE_STRING, "host:port where this node offers the service"))),
    into<&ServiceSettings::tags>(reloadable(
        option("tags", CK_TYPE_LIST, "", "Tags by which clients select instances in DNS and HTTP"))),
    reloadable(withoutBlanks(option("check", CK_TYPE_STRING, "none",
                                    "Health check: none, ttl (the service reports its own status), tcp "
                                    "(connects to address), grpc or grpc/SERVICE (gRPC health protocol at "
                                    "address), script, or a URL such as http://127.0.0.1:8080/health"))),
    reloadable(option("check_command", CK_TYPE_STRING, "",
                      "For script: the path of a program and its arguments, separated by spaces; exit code 0 "
                      "is passing, 1 warning")),
    reloadable(option("interval", CK_TYPE_DURATION, "10s",
                      "Interval between checks; for ttl: the time to live", 100 * kMillisecond, 24 * kHour)),
    reloadable(option("timeout", CK_TYPE_DURATION, "10s", "Timeout of one check", 10 * kMillisecond, kHour)),
    reloadable(option("deregister_after", CK_TYPE_DURATION, "0s",
                      "A service that is critical for this long is deregistered until the node restarts or "
                      "reloads its configuration; 0s: never",
                      0, 8760 * kHour)),
    reloadable(option("successes_before_passing", CK_TYPE_INT, "1",
                      "Consecutive successes before the status improves", 1, kMaxResults)),
    reloadable(option("failures_before_warning", CK_TYPE_INT, "0",
                      "Consecutive failures before the status is warning; 0: failures cause no warning", 0,
                      kMaxResults)),
    reloadable(option("failures_before_critical", CK_TYPE_INT, "1",
                      "Consecutive failures before the status is critical", 1, kMaxResults)),
    reloadable(option("output_bytes", CK_TYPE_INT, "4096", "Bytes of the check's output to keep", 1,
                      kMaxCheckOutput)),
    reloadable(option("no_redirects", CK_TYPE_BOOL, "false",
                      "For a URL: a redirect is critical, and is not followed")),
    reloadable(option("tls", CK_TYPE_BOOL, "false", "For tcp and grpc: connect with TLS")),
    reloadable(withoutBlanks(option("server_name", CK_TYPE_STRING, "",
                                    "With TLS: the name that the certificate must have, if not the host"))),
    reloadable(option("any_certificate", CK_TYPE_BOOL, "false", "With TLS: skip certificate verification")),
};

constexpr SectionKey<CheckRules> kChecksKeys[] = {
    into<&CheckRules::scripts>(reloadable(
        option("scripts", CK_TYPE_BOOL, "false", "Whether checks of [service.NAME] may run programs"))),
    into<&CheckRules::registeredScripts>(
        reloadable(option("registered_scripts", CK_TYPE_BOOL, "false",
                          "With scripts: also allow script checks that are registered over HTTP. Anyone who "
                          "may register a service can then run programs on this node"))),
    into<&CheckRules::targets>(
        reloadable(withoutBlanks(option("targets", CK_TYPE_LIST, "",
                                        "Hosts, IP addresses and networks (10.0.0.0/8) that checks may "
                                        "connect to; empty: all but link-local addresses")))),
    into<&CheckRules::authorities>(
        reloadable(option("authorities", CK_TYPE_PATH, nullptr,
                          "PEM file with the CAs of services that use TLS; the system's CAs if not set"))),
};

void readCheckTarget(CheckSpec& check, const CheckedOptions& options, const Address& address) {
  const std::string& text = options.text("check");
  if (text == "tcp") {
    check.kind = CheckKind::Tcp;
    check.target = toString(address);
  } else if (text == "grpc" || text.starts_with("grpc/")) {
    check.kind = CheckKind::Grpc;
    check.target = toString(address) + text.substr(std::string_view("grpc").size());
  } else if (text == "script") {
    check.kind = CheckKind::Script;
    std::istringstream words(options.text("check_command"));
    words >> check.target;
    for (std::string word; words >> word;) check.arguments.push_back(word);
  } else if (parseHttpTarget(text)) {
    check.kind = CheckKind::Http;
    check.target = text;
  } else {
    throw options.fault(
        "check",
        "is not a check; allowed: none, ttl, tcp, grpc, grpc/SERVICE, script or http[s]://host:port/path");
  }
}

// An option with its default value stays 0 in the check, so that the check does not need feature level 2.
// Returns a key that has another value, or null if there is none.
const char* readCheckOptions(CheckSpec& check, const CheckedOptions& options) {
  const char* changed = nullptr;
  const auto number = [&](const char* key, std::int64_t fallback) {
    if (options.number(key) == fallback) return std::uint32_t{0};
    changed = key;
    return static_cast<std::uint32_t>(options.number(key));
  };
  const auto flag = [&](const char* key) {
    if (options.flag(key)) changed = key;
    return options.flag(key);
  };
  check.successesBeforePassing = number("successes_before_passing", 1);
  check.failuresBeforeWarning = number("failures_before_warning", 0);
  check.failuresBeforeCritical = number("failures_before_critical", 1);
  check.outputBytes = number("output_bytes", kMaxCheckOutput);
  check.noRedirects = flag("no_redirects");
  check.tls = flag("tls");
  check.anyCertificate = flag("any_certificate");
  check.serverName = options.text("server_name");
  return check.serverName.empty() ? changed : "server_name";
}

// A relative path must exist, because the user may have meant a program in PATH.
std::string resolveProgram(const std::string& program, const CheckedOptions& options,
                           const std::filesystem::path& directory) {
  if (program.empty() || program.starts_with('/')) return program;
  const std::filesystem::path path = (directory / program).lexically_normal();
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error))
    throw options.fault(
        "check_command",
        "names no file in " + oneLine(directory.string()) +
            ", and PATH is not searched; allowed: a path, absolute or relative to that directory");
  return path.string();
}

std::optional<CheckSpec> readCheck(const CheckedOptions& options, const ServiceSettings& service,
                                   const CheckRules& rules, const std::filesystem::path& directory) {
  const std::string& text = options.text("check");
  if (text != "script" && !options.text("check_command").empty())
    throw options.fault("check_command", "needs 'check = script'");
  CheckSpec check;
  const char* const changed = readCheckOptions(check, options);
  if (text == "none" && changed != nullptr) throw options.fault(changed, "needs a 'check'");
  if (text == "none") return std::nullopt;
  check.id = defaultCheckId(service.name, 0, 1);
  check.interval = options.duration("interval");
  check.deregisterAfter = options.duration("deregister_after");
  if (text != "ttl") {
    check.timeout = options.duration("timeout");
    readCheckTarget(check, options, service.address);
  }
  if (text == "script") check.target = resolveProgram(check.target, options, directory);
  if (const std::string refusal = refusalOf(check, true, rules); !refusal.empty())
    throw options.fault(text == "script" ? "check_command" : "check", "cannot run: " + refusal);
  if (const std::string fault = checkCheckSpec(check); !fault.empty())
    throw options.fault("check", "is wrong: " + fault);
  return check;
}

}  // namespace

SectionSchema serviceSection() {
  return {"service", true, SectionOwner::Core,
          "A service that this node offers. Add one named section per service.", rowsOf(kServiceKeys)};
}

ServiceSettings readService(const CheckedOptions& options, const ConfigSection& section,
                            const CheckRules& rules, const std::string& nodeHost,
                            const std::filesystem::path& base) {
  auto service = readKeys(kServiceKeys, options);
  service.name = section.instance;
  service.address = readReachable(options, "address");
  if (service.tags.size() > kMaxServiceTags ||
      !std::all_of(service.tags.begin(), service.tags.end(), isServiceText))
    throw options.fault("tags",
                        "is too much; allowed: 64 tags of 1024 bytes each, without control characters");
  service.onNodeHost = options.text("address").starts_with(':');
  if (service.onNodeHost) service.address.host = nodeHost;
  const auto command = section.values.find("check_command");
  service.check = readCheck(options, service, rules,
                            command != section.values.end() ? base / command->second.directory : base);
  return service;
}

SectionSchema checksSection() {
  return {"checks", false, SectionOwner::Core, "Restrictions on the health checks of services.",
          rowsOf(kChecksKeys)};
}

CheckRules readChecks(const CheckedOptions& options) {
  auto rules = readKeys(kChecksKeys, options);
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

}  // namespace clusterkit
