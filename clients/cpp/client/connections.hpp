// A client's pool of connections to the nodes.
#pragma once

#include <atomic>
#include <clusterkit/client.hpp>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "clients/cpp/client/rotation.hpp"
#include "http/client/cluster_memory.hpp"
#include "os/fork.hpp"

namespace clusterkit {

struct NodeRequest {
  // The method is get, put, post or del.
  http::Method method = http::Method::get;
  std::string target;
  std::string body = {};
  std::vector<http::Header> headers = {};
  // A node may take this long to begin its response.
  Duration silence = std::chrono::seconds(3);
  // If this is not 0, ask() gives up when it has tried each address this many times.
  std::size_t maxRounds = 0;
};

using Access = std::shared_ptr<const http::ClientAccess>;
// Validates the credentials in `options`, and adds a ClusterMemory. Call it once per client.
// Throws ClientError if they cannot be used.
Access accessOf(const ClientOptions& options, const std::vector<std::string>& addresses);

// Connections keeps connections to the given nodes alive, and chooses the node for each request. Any thread
// may use it; a request has a connection to itself while it runs. The child of a fork gets a new pool.
class Connections {
 public:
  enum class Reach : std::uint8_t { AnyMember, OnlyGiven };

  // Throws ClientError if `addresses` is empty or an address is malformed.
  Connections(const std::vector<std::string>& addresses, Access access, Reach reach = Reach::AnyMember);
  // Shares the connections and the choice of the node with `other`, which it may outlive. Only abort() is
  // separate. It sets `abort`, or a new switch if that is null.
  Connections(const Connections& other, std::shared_ptr<http::AbortSwitch> abort);

  // Returns the number of addresses, including those of members that the client has learned.
  std::size_t nodes() const;
  http::ClusterMemory& memory() const { return *access_->memory; }
  // Sends the request once to the current node, and waits at most `limit`. After a failure or a response that
  // is not final, the next request goes to another node. Throws http::ClientError if there is no response.
  http::ClientAnswer askOne(const NodeRequest& request, Duration limit);
  // Returns the address of the node that gets the next request.
  std::string current();
  // Returns the ID of the node at the first address, or an empty string until that node has sent a map.
  std::string localNode() const;
  // Switches to the next node although the current one responds.
  void moveOn();
  // Sleeps for `time`, or until abort().
  void pause(Duration time) const;

  // Ends the running requests and pauses, and makes all later ones fail until resume().
  void abort();
  bool aborted() const { return aborted_; }
  // Undoes abort(). No other thread may use the object meanwhile. Throws std::system_error if no file
  // descriptor is free.
  void resume();

 private:
  struct Idle {
    std::unique_ptr<http::HttpClient> client;
    MonotonicTime since;
  };
  struct Target {
    std::string address;
    std::vector<Idle> idle = {};
    // This is the last ClusterMemory::silentAt() that the rotation knows of.
    std::optional<MonotonicTime> silentAt = {};
  };
  struct Pool {
    explicit Pool(std::size_t nodes) : rotation(nodes) {}

    // The mutex guards the members below.
    std::mutex mutex;
    // The given addresses come first. The list never shrinks: a new member replaces a former one.
    std::vector<Target> targets;
    Rotation rotation;
    std::string localNode;
  };
  using Switch = std::shared_ptr<http::AbortSwitch>;

  static std::unique_ptr<Pool> newPool(const std::vector<std::string>& addresses);
  PerProcess<Switch>::Make switchMaker(Switch first) const;
  void addMembers(Pool& pool) const;
  std::size_t choose(Pool& pool) const;
  std::unique_ptr<http::HttpClient> take(Pool& pool, std::size_t node) const;

  const std::vector<std::string> addresses_;
  const Access access_;
  const Reach reach_;
  std::atomic<bool> aborted_ = false;
  PerProcess<Switch> abort_;
  const std::shared_ptr<PerProcess<Pool>> pools_;
};

}  // namespace clusterkit
