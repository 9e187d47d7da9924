// One client and the real API on a real connection, in one thread: the socket is one end of a pair, the
// cluster behind it answers at once.
#pragma once

#include <Poco/Net/StreamSocket.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/api.hpp"
#include "api/support/fake_backends.hpp"
#include "api/support/fake_cluster.hpp"
#include "http/server/connection.hpp"

namespace clusterkit::fuzz {

// A node with the sinks "audit" and "hook".
class TwoSinks : public facade::SinkApi {
 public:
  void listSinks(facade::Callback<std::vector<facade::SinkView>> done) override;
  void controlSink(std::string name, facade::SinkControl control, std::string by,
                   facade::Callback<facade::SinkView> done) override;
  void listDeadLetters(std::string, std::uint64_t, std::uint64_t,
                       facade::Callback<facade::DeadLetterPage> done) override {
    done(facade::DeadLetterPage{});
  }
  void listMergedLetters(facade::LetterRange, std::uint64_t,
                         facade::Callback<facade::MergedLetters> done) override {
    done(facade::MergedLetters{});
  }
  void resendLetters(facade::ResendRequest, facade::Callback<facade::ResendReport> done) override {
    done(facade::ResendReport{});
  }
  void listMissingSinks(facade::Callback<std::vector<MissingSink>> done) override {
    done(std::vector<MissingSink>{{"pager"}});
  }
  void retireSink(std::string, std::string, facade::Callback<facade::RetiredSink> done) override {
    done(facade::RetiredSink{});
  }

 private:
  static facade::SinkView sinkOf(const std::string& name);
};

// The API, with a note of every head that it was asked to admit.
class NotedApi : public http::RequestHandler {
 public:
  explicit NotedApi(http::test::FakeCluster& cluster) : fakes_(cluster), api_(withTwoSinks(fakes_)) {}

  std::variant<http::BodyLimit, http::Response> admit(const http::Request& head) override {
    methods_.push_back(head.method);
    return api_.admit(head);
  }
  void handle(const http::Request& request, http::Responder& responder) override {
    for (const char* path : {"/v1/check", "/v1/explain", "/v1/simulate"})
      usesThreads_ = usesThreads_ || request.path == path;
    api_.handle(request, responder);
  }
  http::Position position() const override { return api_.position(); }
  const std::vector<http::Method>& methods() const { return methods_; }
  bool usesThreads() const { return usesThreads_; }  // so a response may come late

 private:
  facade::Backends withTwoSinks(const facade::Backends& all) {
    return {all.cluster, all.services, sinks_, all.reload, all.programs};
  }

  http::test::FakeBackends fakes_;
  TwoSinks sinks_;
  http::Api api_;
  std::vector<http::Method> methods_;
  bool usesThreads_ = false;
};

class HttpExchange {
 public:
  HttpExchange();

  void send(std::string_view bytes);
  // The client sends no more, and the server lets go of whoever still waits.
  void end();

  const std::string& answered() const { return answered_; }
  const std::vector<http::Method>& methods() const { return api_.methods(); }
  bool waited() const { return waited_ || api_.usesThreads(); }  // for an event or a thread, at any time
  const ClusterState& state() const { return *cluster_.state(); }

 private:
  void work();
  void takeAnswers();

  http::test::FakeCluster cluster_{http::test::FakeCluster::Start::ThreeNodes,
                                   http::test::FakeCluster::Answers::AtOnce};
  NotedApi api_{cluster_};
  http::ServerOptions options_;
  http::HttpStats stats_;
  http::ServerLoad load_;
  http::ConnectionEnvironment environment_;
  Poco::Net::StreamSocket client_;
  std::unique_ptr<http::Connection> connection_;
  std::string scratch_;
  std::string answered_;
  MonotonicTime now_;
  bool waited_ = false;
};

}  // namespace clusterkit::fuzz
