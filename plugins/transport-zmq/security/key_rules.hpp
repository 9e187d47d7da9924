// Who may connect, whose word counts, and who is dialled with a key, by the keys that the cluster knows. Pure.
//
// With `plain_peers` a cluster takes up keys while it runs. Until every member has one, the word of a connection
// without a key, or with a key that nobody has yet, counts for the member that it names. Afterwards only members'
// keys count, for as long as this node runs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "settings.hpp"

namespace clusterkit::zmq {

class KeyRules {
 public:
  // `settings` outlives this; its keys are there before the first question.
  explicit KeyRules(const Settings& settings)
      : settings_(settings), unproven_(settings.plainPeers ? Unproven::greeted : Unproven::refused) {}

  // The keys of all peers, empty for one without. `own`: the key in this node's own record; nothing: the cluster
  // has no record of this node yet.
  void declare(std::map<std::uint64_t, std::string> keys, const std::optional<std::string>& own);

  // Connections without a key, and with one that nobody has, may be made; hears() says what they are good for.
  bool takesPlain() const { return unproven_ != Unproven::refused; }
  // Members without a key are heard; which ones: this node may be among them.
  bool hearsPlain() const { return unproven_ == Unproven::heard; }

  bool admits(const std::string& key) const;
  // `key`: what the connection has proved; empty: nothing.
  bool hears(std::uint64_t member, const std::string& key) const;

  // To be given to a connection to a peer with this key; empty: a plain one.
  std::string dialledWith(const std::string& key) const { return settings_.keys.present() ? key : ""; }
  // Why a peer with this key can never be dialled; empty: it can.
  std::string problemOf(const std::string& key) const;

 private:
  enum class Unproven {
    greeted,  // only told who is here: this node joins, and the leader looks whether it is reached
    heard,
    refused
  };

  bool isKnown(const std::string& key) const;

  const Settings& settings_;
  Unproven unproven_;
  std::map<std::uint64_t, std::string> keys_;
};

}  // namespace clusterkit::zmq
