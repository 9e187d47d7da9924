// How this node presents itself to other nodes over HTTP, and which seeds it knows.
#pragma once

#include <string>
#include <vector>

#include "join/peer_status.hpp"
#include "node/local_member.hpp"

namespace clusterkit {

// Introduction builds its results from the node's present identity, plugins and settings at each call, and
// cannot fail. Use it on the node loop. All references must outlive it.
class Introduction {
 public:
  Introduction(Startup& startup, const LocalMember& member, const Settings& settings);

  // Returns the body of POST /join. A member sends it too, to learn whether it still is one.
  std::string joinRequest() const;
  // Returns the sender that a request for another node's status names.
  Asker asker() const;
  PluginNames plugins() const { return startup_.plugins().names(); }
  // Returns true if the node has node.voter = false, and its consensus has voters.
  bool isNonVoter() const;

  // Returns cluster.seeds as of the start or the last reloadSeeds().
  const std::vector<std::string>& seeds() const { return seeds_; }
  // Returns seeds() without this node's own address.
  std::vector<std::string> otherSeeds() const;
  // Reads cluster.seeds from the settings again, and returns whether they have changed.
  bool reloadSeeds();

 private:
  Startup& startup_;
  const LocalMember& member_;
  const Settings& settings_;
  std::vector<std::string> seeds_;
};

// Formats each address as "host:port".
std::vector<std::string> formatAddresses(const std::vector<Address>& addresses);

}  // namespace clusterkit
