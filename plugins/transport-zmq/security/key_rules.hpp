// Decides from the members' keys who may connect, whose messages are accepted, and who is dialled with a key.
//
// With `plain_peers`, a running cluster can introduce keys. Until every member has one, a connection without
// a key, or with a key that no member has yet, may speak for the member that it names. Afterwards only
// members' keys are accepted, until this node stops.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "settings.hpp"

namespace clusterkit::zmq {

// Does no I/O. For one thread at a time.
class KeyRules {
 public:
  // `settings` must outlive this object, and must have its keys before the first query.
  explicit KeyRules(const Settings& settings)
      : settings_(settings), unproven_(settings.plainPeers ? Unproven::greeted : Unproven::refused) {}

  // Sets the keys of all peers, by member id; a peer without a key has an empty one. `own` is the key in this
  // node's own record, or nothing if the cluster has no record of this node yet.
  void declare(std::map<std::uint64_t, std::string> keys, const std::optional<std::string>& own);

  // Returns whether connections without a key or with an unknown key are allowed. hears() decides about their
  // messages.
  bool takesPlain() const { return unproven_ != Unproven::refused; }
  // Returns whether messages on such connections are accepted, because some member, possibly this node, has
  // no key yet.
  bool hearsPlain() const { return unproven_ == Unproven::heard; }

  // Returns whether a connection that has proved this key is allowed.
  bool admits(const std::string& key) const;
  // Returns whether a message in the name of `member` is accepted. `key` is the key that its connection has
  // proved, or empty for none.
  bool hears(std::uint64_t member, const std::string& key) const;

  // Returns the server key for a connection to a peer with this key, or an empty text for a plain connection.
  std::string dialledWith(const std::string& key) const { return settings_.keys.present() ? key : ""; }
  // Returns why a peer with this key can never be dialled, or an empty text if it can.
  std::string problemOf(const std::string& key) const;

 private:
  // How a connection without a member's key is treated.
  enum class Unproven {
    greeted,  // It only learns who this node is: this node is joining, and the leader probes it.
    heard,
    refused
  };

  bool isKnown(const std::string& key) const;

  const Settings& settings_;
  Unproven unproven_;
  std::map<std::uint64_t, std::string> keys_;
};

}  // namespace clusterkit::zmq
