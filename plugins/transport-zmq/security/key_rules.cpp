#include "security/key_rules.hpp"

#include <algorithm>

namespace clusterkit::zmq {

void KeyRules::declare(std::map<std::uint64_t, std::string> keys, const std::optional<std::string>& own) {
  keys_ = std::move(keys);
  if (unproven_ == Unproven::refused) return;
  const bool allHaveKeys = !isKnown("") && own != "";
  if (!allHaveKeys)
    unproven_ = Unproven::heard;
  else
    unproven_ = own ? Unproven::refused : Unproven::greeted;
}

bool KeyRules::isKnown(const std::string& key) const {
  return std::any_of(keys_.begin(), keys_.end(), [&](const auto& peer) { return peer.second == key; });
}

bool KeyRules::admits(const std::string& key) const {
  return takesPlain() || settings_.authorizedKeys.contains(key) || isKnown(key);
}

bool KeyRules::hears(std::uint64_t member, const std::string& key) const {
  if (!settings_.keys.present()) return true;
  const auto peer = keys_.find(member);
  if (peer == keys_.end()) return false;
  if (!key.empty() && peer->second == key) return true;
  return hearsPlain() && (key.empty() || !isKnown(key));
}

std::string KeyRules::problemOf(const std::string& key) const {
  if (!settings_.keys.present() || isKey(key) || (key.empty() && takesPlain())) return "";
  return "the peer has no valid public key, but this node uses keys";
}

}  // namespace clusterkit::zmq
