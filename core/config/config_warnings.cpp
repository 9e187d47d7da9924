#include "config/config_warnings.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "base/text.hpp"
#include "config/config_overrides.hpp"
#include "config/node_secrets.hpp"

namespace clusterkit {
namespace {

// The hosts file responds at once. A slow name server must not delay the start for the sake of a warning.
constexpr std::chrono::milliseconds kLookupTimeout{300};

// LoopbackNames tells which names resolve only to loopback, and looks up each name once.
class LoopbackNames {
 public:
  explicit LoopbackNames(net::Resolver& resolver) : resolver_(resolver) {}

  // Returns the name's first address if all are loopback, and otherwise an empty string.
  const std::string& addressOf(const std::string& host) {
    const auto [known, isNew] = known_.try_emplace(host);
    if (isNew) known->second = lookUp(host);
    return known->second;
  }

 private:
  std::string lookUp(const std::string& host) const try {
    if (net::isIpAddress(host) || lowered(host).find("localhost") != std::string::npos) return {};
    const std::vector<net::SocketAddress> all = resolver_.resolve({host, 0}, [this] {
      if (std::chrono::steady_clock::now() > deadline_) throw net::LookupError("the lookup takes too long");
    });
    const auto isLoopback = [](const net::SocketAddress& one) { return Address{one.host(), 0}.isLoopback(); };
    return std::ranges::all_of(all, isLoopback) ? all.front().host() : "";
  } catch (const net::LookupError&) {
    return {};  // Listening reports this itself, and only other machines may know an advertised name.
  }

  net::Resolver& resolver_;
  const std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::now() + kLookupTimeout;
  std::map<std::string, std::string> known_;
};

std::string placeOf(const ConfigSection& section, const std::string& key) {
  return section.values.at(key).origin + ": " + sectionTitle(section) + " " + key;
}

// Returns the addresses that the key `listen` or `advertise` of a section has.
std::vector<Address> addressesAt(const Settings& settings, const ConfigSection& section,
                                 const std::string& key) {
  const auto given = section.values.find(key);
  if (given == section.values.end() || given->second.source == ValueSource::Derived) return {};
  if (section.kind == "transport") {
    const auto address = parseAddress(given->second.text);
    return {address.value_or(parseAddress(given->second.text + ":0").value_or(Address{"localhost"}))};
  }
  std::vector<Address> all;
  const CheckedOptions options = coreOptions(settings, section);
  for (const std::string& text : key == "listen" ? options.list(key) : std::vector{options.text(key)})
    if (const auto address = parseAddress(text)) all.push_back(*address);
  return all;
}

std::string onlyLoopback(const Address& named, const std::string& loopback) {
  return inQuotes(named.host) + " resolves only to the loopback address " + loopback +
         " on this machine, so ";
}

void warnOfLoopbackNames(const Settings& settings, const ConfigSection& section, LoopbackNames& names,
                         std::vector<ConfigWarning>& warnings) {
  for (const std::string key : {"listen", "advertise"}) {
    for (const Address& address : addressesAt(settings, section, key)) {
      const std::string& loopback = names.addressOf(address.host);
      if (loopback.empty()) continue;
      const std::string effect =
          key == "listen" ? "other machines cannot connect"
                          : "whatever uses this name here, such as a health check, connects to loopback";
      warnings.push_back({placeOf(section, key),
                          onlyLoopback(address, loopback) + effect +
                              "; write ${system.address.INTERFACE} instead, or give the name the machine's "
                              "address in /etc/hosts"});
    }
  }
}

// A node that does not reach itself at its own seed never takes part in bootstrapping the cluster.
void warnOfLoopbackSeeds(const Settings& settings, const ConfigSection& section, LoopbackNames& names,
                         std::vector<ConfigWarning>& warnings) {
  const HttpSettings& http = settings.http;
  if (http.listen.isLoopback() || http.listen.isWildcard() || !section.values.contains("seeds")) return;
  for (const Address& seed : settings.cluster.seeds) {
    const std::string& loopback = names.addressOf(seed.host);
    if (loopback.empty() || seed.host == http.listen.host ||
        std::ranges::count(http.alsoListen, Address{loopback, seed.port}) != 0)
      continue;
    warnings.push_back(
        {placeOf(section, "seeds"),
         onlyLoopback(seed, loopback) +
             "this node does not find itself among the seeds, and cannot bootstrap the cluster; "
             "list IP addresses, or give the name the machine's address in /etc/hosts"});
  }
}

void warnOfMissingSecret(const Settings& settings, const ConfigSection& section,
                         std::vector<ConfigWarning>& warnings) {
  if (!section.values.contains("secret_file") || !settings.cluster.secrets.empty()) return;
  warnings.push_back({placeOf(section, "secret_file"),
                      "the file does not exist, so this member continues without a cluster secret; " +
                          missingSecretRemedy(coreOptions(settings, section).text("secret_file")) +
                          "; then restart the nodes one at a time"});
}

// Flags override variables, and variables override files.
int precedenceOf(const ConfigValue& value) {
  if (!value.directory.empty()) return 0;
  return value.source == ValueSource::Environment ? 1 : 2;
}

void warnOfOverruledKeys(const Settings& settings, const std::string& role, const std::string& id,
                         std::vector<ConfigWarning>& warnings) {
  const auto find = [&](const std::string& instance) {
    return std::ranges::find_if(settings.sections, [&](const ConfigSection& section) {
      return section.kind == role && section.instance == instance;
    });
  };
  const auto general = find(""), own = find(id);
  if (general == settings.sections.end() || own == settings.sections.end()) return;
  for (const auto& [key, value] : general->values) {
    const auto winner = own->values.find(key);
    if (winner == own->values.end() || winner->second.text == value.text) continue;
    if (precedenceOf(value) == 0 || precedenceOf(value) < precedenceOf(winner->second)) continue;
    const std::string remedy =
        precedenceOf(value) == 1 ? environmentName(role, id, key) : role + "." + id + "." + key;
    warnings.push_back({placeOf(*general, key), "has no effect, because " + sectionTitle(*own) +
                                                    " has this key too, from " + winner->second.origin +
                                                    "; set " + remedy + " instead"});
  }
}

}  // namespace

std::vector<ConfigWarning> configWarnings(const Settings& settings, net::Resolver& resolver) {
  std::vector<ConfigWarning> warnings;
  LoopbackNames names(resolver);
  for (const ConfigSection& section : settings.sections)
    if (section.kind == "http" || section.kind == "consul" || section.kind == "dns")
      warnOfLoopbackNames(settings, section, names, warnings);
  warnOfLoopbackNames(settings, settings.transport, names, warnings);
  for (const ConfigSection& section : settings.sections) {
    if (section.kind != "cluster") continue;
    warnOfLoopbackSeeds(settings, section, names, warnings);
    warnOfMissingSecret(settings, section, warnings);
  }
  warnOfOverruledKeys(settings, "consensus", settings.plugins.consensus, warnings);
  warnOfOverruledKeys(settings, "transport", settings.plugins.transport, warnings);
  warnOfOverruledKeys(settings, "store", settings.plugins.store, warnings);
  return warnings;
}

}  // namespace clusterkit
