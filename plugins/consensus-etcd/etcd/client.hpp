// Requests to etcd as a whole: logged in, and sent to an endpoint that serves. [loop]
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
  bool repeatable = true;                // false: it is sent again only after it was certainly not done
  std::optional<std::size_t> only = {};  // this endpoint alone, once
};

struct Result {
  Fault fault = Fault::None;
  Outcome outcome = Outcome::Done;
  std::size_t endpoint = 0;
  std::string line = {};   // of a fault
  std::string bytes = {};  // of the response
};

class Client {
 public:
  using Done = std::function<void(Result)>;

  // `moved` is called when requests are served by another endpoint than before.
  Client(Host host, const Settings& settings, Rpc& rpc, std::function<void()> moved);

  // Tries each endpoint within settings.timeout, and then each within three times that. `done` runs later.
  void send(Request request, Done done);
  void stop();

  Result failure(Fault fault, std::size_t endpoint, std::string_view detail = {}) const;
  const Endpoints& endpoints() const { return endpoints_; }
  const std::string& token() const { return token_; }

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
  std::string whyLeft_ = "start";  // why the requests have left the endpoint that served
  Header newest_;
  bool stopped_ = false;

  std::string token_;
  bool loggedIn_;
  std::uint64_t logins_ = 0;
  std::vector<Shared> waiting_;  // for the login
  std::optional<Result> loginFailure_;
  std::uint64_t nextLogin_ = 0;
  Timer release_;
};

}  // namespace clusterkit::etcd::v3
