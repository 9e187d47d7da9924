// The common interface of the modes in which a key-value server can run.
#pragma once

#include <clusterkit/node.hpp>
#include <memory>

#include "table.hpp"

class Store {
 public:
  virtual ~Store() = default;
  // Both throw clusterkit::NotPrimary if another server owns the key. A write without a value deletes the
  // key.
  virtual void write(const std::string& key, const std::optional<std::string>& value) = 0;
  virtual std::optional<std::string> read(const std::string& key) = 0;
  // Handles a request of another server, or of a client that writes to all owners itself.
  virtual std::string answer(const std::string& request) = 0;

  Table table;
};

// Creates the store of the modes `sync` and `server`, which loses no acknowledged write and needs handoff =
// safe. If `beside` is a node's address, the store uses that node instead of an embedded one.
std::unique_ptr<Store> makeSafeStore(const clusterkit::NodeOptions& ownNode, const std::string& beside);
// Creates the store of the mode `async`. The primary responds at once, and forwards the write afterwards.
// Writes that it has not forwarded when it dies are lost.
std::unique_ptr<Store> makeFastStore(const clusterkit::NodeOptions& ownNode);
