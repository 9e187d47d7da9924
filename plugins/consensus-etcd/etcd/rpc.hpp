// Calls of gRPC as bytes, with their ends on the node loop. Only rpc.cpp sees gRPC's headers. [loop]
#pragma once

#include <chrono>
#include <clusterkit/plugin.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "etcd/certificates.hpp"
#include "etcd/settings.hpp"

namespace clusterkit::etcd::v3 {

// Those of gRPC's status codes that make a difference here.
enum class RpcCode : int {
  Ok = 0,
  DeadlineExceeded = 4,
  Unimplemented = 12,
  Unavailable = 14,
};

struct RpcRequest {
  std::size_t endpoint;
  const char* method;
  const std::string& bytes;
  const std::string& token;  // empty: none
};

struct RpcReply {
  RpcCode code = RpcCode::Ok;
  std::string message;  // of the status
  std::string bytes;
};

class Rpc {
 public:
  using Ended = std::function<void(RpcReply)>;

  // Starts no thread and opens no connection before the first call.
  Rpc(Host host, const Settings& settings, Pem pem);
  ~Rpc();
  Rpc(const Rpc&) = delete;
  Rpc& operator=(const Rpc&) = delete;

  // One request and one response. It is sent at most once, and only to a member of etcd that has a leader.
  void call(const RpcRequest& request, std::chrono::nanoseconds limit, Ended ended);
  // One request and any number of responses. There is one stream at a time: this closes the one before.
  void openStream(const RpcRequest& request, std::function<void(std::string)> received, Ended ended);
  void closeStream();  // its callbacks do not run any more

  void reconnect(Pem pem);  // for the calls from now on
  // Ends all calls and the thread. No callback runs afterwards, and new calls are dropped. Also from a callback.
  void stop();

 private:
  class Running;
  Running* running();

  Host host_;
  const Settings& settings_;
  Pem pem_;
  std::unique_ptr<Running> running_;
  bool stopped_ = false;
};

}  // namespace clusterkit::etcd::v3
