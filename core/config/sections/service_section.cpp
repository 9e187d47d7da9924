#include "config/sections/service_section.hpp"

#include <map>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "config/sections/check_section.hpp"
#include "config/sections/keys.hpp"
#include "services/spec/target_rules.hpp"
#include "tls/context.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<ServiceRecord> kServiceKeys[] = {
    reloadable(withoutBlanks(requiredOption("address", CK_TYPE_STRING,
                                            "host:port where this node offers the service; :port uses the "
                                            "node's host, and host:none has no port"))),
    reloadable(withoutBlanks(
        option("name", CK_TYPE_STRING, "", "Service name, which several instances may share; empty: NAME"))),
    reloadable(withoutBlanks(
        option("id", CK_TYPE_STRING, "", "Instance ID, which is unique on this node; empty: NAME"))),
    reloadable(option("tags", CK_TYPE_LIST, "", "Tags by which clients select instances in DNS and HTTP")),
    reloadable(option("meta", CK_TYPE_LIST, "", "Metadata, each entry as key=value")),
    into<&ServiceRecord::passingWeight>(reloadable(option(
        "weight", CK_TYPE_INT, "1", "Weight of the instance while it is passing", 0, kMaxServiceWeight))),
    into<&ServiceRecord::warningWeight>(reloadable(option(
        "warning_weight", CK_TYPE_INT, "1", "Weight while its status is warning", 0, kMaxServiceWeight))),
    into<&ServiceRecord::enableTagOverride>(reloadable(option(
        "enable_tag_override", CK_TYPE_BOOL, "false", "Value of EnableTagOverride that Consul clients see"))),
};

constexpr SectionKey<CheckRules> kChecksKeys[] = {
    into<&CheckRules::scripts>(reloadable(
        option("scripts", CK_TYPE_BOOL, "false", "Whether checks of [service.NAME] may run programs"))),
    into<&CheckRules::registeredScripts>(
        reloadable(option("registered_scripts", CK_TYPE_BOOL, "false",
                          "With scripts: also allow script checks that are registered over HTTP. Anyone who "
                          "may register a service can then run programs on this node"))),
    into<&CheckRules::targets>(reloadable(
        withoutBlanks(option("targets", CK_TYPE_LIST, "",
                             "Hosts, IP addresses and networks (10.0.0.0/8) that checks may "
                             "connect to; empty: all but link-local addresses, and no loopback for "
                             "checks that are registered from another machine")))),
    into<&CheckRules::authorities>(
        reloadable(option("authorities", CK_TYPE_PATH, nullptr,
                          "PEM file with the CAs of services that use TLS; the system's CAs if not set"))),
};

Address readServiceAddress(const CheckedOptions& options) {
  constexpr std::string_view kNoPort = ":none";
  const std::string& text = options.text("address");
  if (!text.ends_with(kNoPort)) return readReachable(options, "address");
  const auto address = parseAddress(text.substr(0, text.size() - kNoPort.size()) + ":0");
  if (!address || address->isWildcard())
    throw options.fault("address", "has no host that others can reach; allowed: host:none or :none");
  return *address;
}

std::string readName(const CheckedOptions& options, const char* key, const std::string& fallback) {
  const std::string& text = options.text(key);
  if (text.empty()) return fallback;
  if (!isServiceName(text) || !isUtf8(text))
    throw options.fault(key, "is not a name; allowed: 1 to 128 bytes of UTF-8 without control characters");
  return text;
}

bool isPlainQuote(char c) { return c == '"' || c == '\''; }

std::map<std::string, std::string> readMeta(const CheckedOptions& options) {
  std::map<std::string, std::string> meta;
  for (const std::string_view item : options.list("meta")) {
    const auto refuse = [&](const std::string& what) {
      return options.fault("meta", "entry " + std::to_string(meta.size() + 1) + " " + what +
                                       "; allowed: key=value, \"other=a value, with a comma\"");
    };
    const std::size_t equals = item.find('=');
    if (equals == item.npos) throw refuse("has no =");
    const std::string key(withoutOuterBlanks(item.substr(0, equals)));
    std::string_view value = withoutOuterBlanks(item.substr(equals + 1));
    if (key.empty()) throw refuse("has no key");
    if (opensQuote(key)) throw refuse("has a quote in its key");
    if (!value.empty() && isPlainQuote(value.front())) {
      if (value.size() < 2 || value.back() != value.front()) throw refuse("has a quote that does not end it");
      value = value.substr(1, value.size() - 2);
    } else {
      value = unquoted(value);
    }
    if (!isServiceName(key) || !isServiceText(value) || !isUtf8(item))
      throw options.fault("meta",
                          "has an invalid entry; allowed: keys of up to 128 bytes and values of up to 1024, "
                          "in UTF-8 without control characters, separated by commas");
    if (!meta.try_emplace(key, value).second) throw refuse("repeats the key " + inQuotes(key));
  }
  if (meta.size() > kMaxServiceMeta) throw options.fault("meta", "is too long; allowed: 64 entries");
  return meta;
}

}  // namespace

SectionSchema serviceSection() {
  OptionRows rows = rowsOf(kServiceKeys);
  for (const ck_option& row : ownCheckRows()) rows.push_back(row);
  return {"service", true, SectionOwner::Core,
          "A service that this node offers. Add one named section per instance.", std::move(rows)};
}

ServiceSettings readService(const CheckedOptions& options, const ConfigSection& section,
                            const std::string& nodeHost) {
  ServiceSettings service;
  service.name = section.instance;
  service.address = readServiceAddress(options);
  service.onNodeHost = options.text("address").starts_with(':');
  if (service.onNodeHost) service.address.host = nodeHost;
  service.record = readKeys(kServiceKeys, options);
  service.record.fixed = true;
  ServiceSpec& spec = service.record.spec;
  if (options.text("name") == "consul")
    throw options.fault("name", "is the name of the nodes themselves; allowed: any other name");
  spec.service = readName(options, "name", section.instance);
  spec.id = readName(options, "id", section.instance);
  spec.tags = options.list("tags");
  if (!checkServiceSpec(spec).empty())
    throw options.fault("tags",
                        "is too long or has control characters; allowed: tags of 64KiB in all, separated by "
                        "commas");
  spec.address = service.address.host;
  spec.port = service.address.port;
  spec.meta = readMeta(options);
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
