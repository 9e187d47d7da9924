#include "join/plugin_names.hpp"

#include "base/api_states.hpp"
#include "base/text.hpp"

namespace clusterkit {

void PluginNames::note(std::string_view kind, const std::string& id, std::string_view state) {
  const bool isNext = state == toString(PluginState::Preparing) || state == toString(PluginState::Prepared);
  if (kind == "transport") (isNext ? nextTransport : transport) = id;
  if (kind == "consensus") (isNext ? nextConsensus : consensus) = id;
}

std::optional<std::string> pluginMismatch(const std::string& one, const PluginNames& ofOne,
                                          const std::string& other, const PluginNames& ofOther) {
  std::string all;
  const auto compare = [&](const char* key, const std::string& a, const std::string& b) {
    if (a.empty() || b.empty() || a == b) return;
    if (!all.empty()) all += "; ";
    all += key + (": " + one) + " has " + inQuotes(a) + ", " + other + " has " + inQuotes(b);
  };
  compare("plugins.transport", ofOne.transport, ofOther.transport);
  compare("plugins.consensus", ofOne.consensus, ofOther.consensus);
  return all.empty() ? std::nullopt : std::optional(all);
}

}  // namespace clusterkit
