// Makes gRPC calls with raw bytes. Only rpc.cpp includes gRPC's headers.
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

// The gRPC status codes that the plugin distinguishes. A reply may have any other code too.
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
  const std::string& token;  // Empty without a login.
  // The method takes a stream of requests. call() then keeps its side open until the first response, because
  // etcd's gRPC proxy ends the stream as soon as the client does.
  bool streaming = false;
};

struct RpcReply {
  RpcCode code = RpcCode::Ok;
  std::string message;  // The text of the gRPC status.
  std::string bytes;
};

// Calls and callbacks run on the node loop; one internal thread waits for gRPC. The settings must outlive it.
class Rpc {
 public:
  using Ended = std::function<void(RpcReply)>;

  // Starts no thread and opens no connection before the first call.
  Rpc(Host host, const Settings& settings, Pem pem);
  ~Rpc();
  Rpc(const Rpc&) = delete;
  Rpc& operator=(const Rpc&) = delete;

  // Sends one request, at most once, and passes the response or the failure to `ended`. A member of etcd that
  // has no leader refuses the request.
  void call(const RpcRequest& request, std::chrono::nanoseconds limit, Ended ended);
  // Sends one request, passes each response to `received`, and the final status to `ended`. There is one
  // stream at a time, so this closes the previous one.
  void openStream(const RpcRequest& request, std::function<void(std::string)> received, Ended ended);
  // Cancels the stream. Its callbacks do not run afterwards.
  void closeStream();

  // Uses new connections with these credentials for all later calls.
  void reconnect(Pem pem);
  // Replaces the connection to an endpoint that has failed, because another member may be behind it. Returns
  // false if it is too early for that. Calls in progress and the stream keep the old connection.
  bool redial(std::size_t endpoint);
  // Cancels all calls and joins the thread. No callback runs afterwards, and new calls are dropped. A
  // callback may call it.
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
