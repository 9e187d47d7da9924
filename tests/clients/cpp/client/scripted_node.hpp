// A node for the tests of one client class. It records each request as a line, and responds as scripted.
#pragma once

#include <algorithm>
#include <clusterkit/client.hpp>
#include <map>

#include "http/common/client_headers.hpp"
#include "http/support/answering_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {

inline constexpr const char* kFirstGeneration = "0000000100010000";
inline constexpr const char* kSecondGeneration = "0000000100020000";

// A request's line is "METHOD PATH?QUERY BODY". Any thread may use the node.
class ScriptedNode {
 public:
  std::string address() const { return server_.address(); }

  // Sets the response to the lines that begin with `prefix`. The longest prefix wins, and the default is {}.
  void on(const std::string& prefix, http::Response response) {
    const std::lock_guard guard(mutex_);
    script_[prefix] = std::move(response);
  }
  void on(const std::string& prefix, const std::string& json) { on(prefix, http::jsonResponse(json)); }
  void setCluster(const std::string& id) {
    const std::lock_guard guard(mutex_);
    cluster_ = id;
  }

  std::vector<http::Request> requests(const std::string& prefix) const {
    std::vector<http::Request> all = server_.asked();
    std::erase_if(all, [&](const http::Request& one) { return !lineOf(one).starts_with(prefix); });
    return all;
  }
  std::size_t count(const std::string& prefix) const { return requests(prefix).size(); }
  std::string last() const { return lineOf(server_.asked().back()); }
  // Waits until `more` further lines have begun with `prefix`.
  bool hearsMore(const std::string& prefix, std::size_t more = 1) const {
    return hears(prefix, count(prefix) + more);
  }
  bool hears(const std::string& prefix, std::size_t times = 1) const {
    return eventually([&] { return count(prefix) >= times; });
  }

 private:
  static std::string lineOf(const http::Request& request) {
    static const std::map<http::Method, std::string> names = {{http::Method::get, "GET"},
                                                              {http::Method::put, "PUT"},
                                                              {http::Method::post, "POST"},
                                                              {http::Method::del, "DELETE"}};
    return names.at(request.method) + " " + request.path + "?" + request.query + " " + request.body;
  }
  http::Response respond(const http::Request& request) {
    const std::lock_guard guard(mutex_);
    const std::string line = lineOf(request);
    http::Response response = http::jsonResponse("{}");
    for (const auto& [prefix, scripted] : script_)
      if (line.starts_with(prefix)) response = scripted;
    return response.with(http::kClusterHeader, cluster_);
  }

  std::mutex mutex_;  // The mutex guards the script and the cluster's id.
  std::map<std::string, http::Response> script_;
  std::string cluster_ = kFirstGeneration;
  http::test::AnsweringServer server_{[this](const http::Request& request) { return respond(request); }};
};

// Returns the code of the ClientError that `call` throws.
template <class Call>
std::string errorCodeOf(const Call& call) {
  try {
    call();
    return "no error";
  } catch (const ClientError& error) {
    return error.code();
  }
}

inline http::Response noLeader() { return http::test::refusal(503, "no_leader"); }

}  // namespace clusterkit::test
