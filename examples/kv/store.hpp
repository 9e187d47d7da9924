// The ways in which a key-value server can work, behind one face.
#pragma once

#include <clusterkit/node.hpp>
#include <memory>

#include "table.hpp"

class Store {
 public:
  virtual ~Store() = default;
  // Both throw clusterkit::NotPrimary when another server has the key. Without a value: deleted.
  virtual void write(const std::string& key, const std::optional<std::string>& value) = 0;
  virtual std::optional<std::string> read(const std::string& key) = 0;
  // A request of another server, or of a client that writes to all owners itself.
  virtual std::string answer(const std::string& request) = 0;

  Table table;
};

// Creates the store of the modes `sync` and `server`, which loses no acknowledged write and needs handoff =
// safe. If `beside` is a node's address, the store uses that node instead of an embedded one.
std::unique_ptr<Store> makeSafeStore(const clusterkit::NodeOptions& ownNode, const std::string& beside);
// `async`: the primary answers at once and sends the write on. What it has not sent when it dies is lost.
std::unique_ptr<Store> makeFastStore(const clusterkit::NodeOptions& ownNode);
