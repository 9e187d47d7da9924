// Sends requests to the etcd cluster. It logs in, and fails over to an endpoint that works.
#pragma once

#include <clusterkit/plugin.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "etcd/endpoints.hpp"
#include "etcd/faults.hpp"
#include "etcd/messages.hpp"
#include "etcd/rpc.hpp"
#include "etcd/settings.hpp"

namespace clusterkit::etcd::v3 {

struct Request {
  const char* method;
  std::string bytes;
  // If false, the request is retried only after an attempt that certainly had no effect.
  bool repeatable = true;
  std::optional<std::size_t> only = {};  // If set, the request goes to this endpoint alone, without failover.
};

struct Result {
  Fault fault = Fault::None;
  Outcome outcome = Outcome::Done;
  std::size_t endpoint = 0;  // An index into Settings::endpoints.
  std::string line = {};     // The message for the operator; empty without a fault.
  std::string bytes = {};    // The encoded response.
};

// Runs on the node loop. The settings and the Rpc must outlive it.
class Client {
 public:
  using Done = std::function<void(Result)>;

  // `moved` is called when a different endpoint or connection starts to serve the requests.
  Client(Host host, const Settings& settings, Rpc& rpc, std::function<void()> moved);

  // Tries each endpoint with Settings::timeout, and then each with three times that timeout. `done` runs
  // later, never within this call. After stop() the request is dropped.
  void send(Request request, Done done);
  // Drops the requests that wait for a login. Rpc::stop() ends those that were sent.
  void stop();

  // Builds the result for a fault at this endpoint. `detail` is the message from gRPC or etcd.
  Result failure(Fault fault, std::size_t endpoint, std::string_view detail = {}) const;
  const Endpoints& endpoints() const { return endpoints_; }
  const std::string& token() const { return token_; }  // Empty without a login.

 private:
  struct Call;
  using Shared = std::shared_ptr<Call>;

  void attempt(const Shared& call);
  void replied(const Shared& call, RpcReply reply);
  void failOver(const Shared& call, Result result);
  void servedBy(std::size_t endpoint, const Header& header, const Header& before);
  void logIn();
  void loginEnded(Result result);
  void releaseWaiting();

  Host host_;
  const Settings& settings_;
  Rpc& rpc_;
  std::function<void()> moved_;
  Endpoints endpoints_;
  std::optional<std::size_t> serving_;
  std::string whyLeft_ = "start";  // Why the requests have left the previous endpoint.
  bool redialed_ = false;          // The serving endpoint has a new connection that has served nothing yet.
  Header newest_;
  bool stopped_ = false;

  std::string token_;
  bool loggedIn_;
  std::uint64_t logins_ = 0;
  std::vector<Shared> waiting_;  // The calls that wait for the login.
  std::optional<Result> loginFailure_;
  std::uint64_t nextLogin_ = 0;
  Timer release_;
};

}  // namespace clusterkit::etcd::v3
