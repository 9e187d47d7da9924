// Connections to the nodes that a client knows. Any thread; each request has a connection to itself while it is under way.
// The child of a fork makes its own.
#pragma once

#include <atomic>
#include <clusterkit/client.hpp>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "clients/cpp/client/rotation.hpp"
#include "http/client/http_client.hpp"
#include "os/fork.hpp"

namespace clusterkit {

struct NodeRequest {
  http::Method method = http::Method::get;  // get, put, post or del
  std::string target;
  std::string body = {};
  std::vector<http::Header> headers = {};
  Duration silence = std::chrono::seconds(3);  // how long a node may take to begin its answer
};

using Access = std::shared_ptr<const http::ClientAccess>;
// Once for a client: a token may come out of a pipe. Throws ClientError for files that cannot be used.
Access accessOf(const ClientOptions& options, const std::vector<std::string>& addresses);

class Connections {
 public:
  // Throws ClientError for what is no address.
  Connections(const std::vector<std::string>& addresses, Access access);

  std::size_t nodes() const { return addresses_.size(); }
  // Asks the node whose turn it is, once; the next request goes to another one if it fails. Throws http::ClientError.
  http::ClientAnswer askOne(const NodeRequest& request, Duration limit);
  std::string current();            // the address of the node whose turn it is
  void moveOn();                    // to the next node, though this one answers
  void pause(Duration time) const;  // ends early by abort()

  void abort();  // ends what is under way and all that comes
  bool aborted() const { return aborted_; }
  // Requests work again after abort(). No other thread may use the object meanwhile. Throws std::system_error.
  void resume();

 private:
  struct Idle {
    std::unique_ptr<http::HttpClient> client;
    MonotonicTime since;
  };
  struct Pool {
    explicit Pool(std::size_t nodes) : idle(nodes), rotation(nodes) {}

    std::shared_ptr<http::AbortSwitch> abort = std::make_shared<http::AbortSwitch>();
    std::mutex mutex;                     // guards what follows
    std::vector<std::vector<Idle>> idle;  // by node
    Rotation rotation;
  };
  std::unique_ptr<Pool> newPool() const;
  std::unique_ptr<http::HttpClient> take(Pool& pool, std::size_t node) const;

  const std::vector<std::string> addresses_;
  const Access access_;
  std::atomic<bool> aborted_ = false;
  PerProcess<Pool> pool_;
};

}  // namespace clusterkit
