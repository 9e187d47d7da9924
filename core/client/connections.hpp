// Connections to the nodes that a client knows. Any thread; each request has a connection to itself while it is under way.
#pragma once

#include <clusterkit/client.hpp>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "client/rotation.hpp"
#include "http/client/http_client.hpp"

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

  std::size_t nodes() const { return nodes_.size(); }
  // Asks the node whose turn it is, once; the next request goes to another one if it fails. Throws http::ClientError.
  http::ClientAnswer askOne(const NodeRequest& request, Duration limit);
  std::string current();            // the address of the node whose turn it is
  void moveOn();                    // to the next node, though this one answers
  void pause(Duration time) const;  // ends early by abort()

  void abort() { abort_->abort(); }  // ends what is under way and all that comes
  bool aborted() const { return abort_->aborted(); }
  // Requests work again after abort(). No other thread may use the object meanwhile. Throws std::system_error.
  void resume();

 private:
  struct Idle {
    std::unique_ptr<http::HttpClient> client;
    MonotonicTime since;
  };
  struct Node {
    std::string address;
    std::vector<Idle> idle;
  };
  std::unique_ptr<http::HttpClient> take(std::size_t node);

  const Access access_;
  std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  std::mutex mutex_;
  std::vector<Node> nodes_;  // what is idle is guarded by mutex_
  Rotation rotation_;        // guarded by mutex_
};

}  // namespace clusterkit
