// The interface through which the dead letters of any node are listed and sent.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cluster/replication/peer_messages.hpp"

namespace clusterkit {

// LetterHolders is used on the node loop only.
class LetterHolders {
 public:
  using Answered = std::function<void(Result<LetterAnswer>)>;

  virtual ~LetterHolders() = default;
  // Returns the IDs of all nodes, including this one and those that are down.
  virtual std::vector<std::string> nodes() const = 0;
  // Calls `answered` once, never within the call, and not after this object has been destroyed. The failure
  // is NotFound if the node lacks the sink or the letter, and Unknown if a letter may have been delivered.
  virtual void ask(const std::string& node, LetterRequest request, Answered answered) = 0;
};

}  // namespace clusterkit
