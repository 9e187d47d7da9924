// The port for Consul's clients on a real server, in front of a FakeCluster.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "api/support/fake_cluster.hpp"
#include "api/support/fake_services.hpp"
#include "consul/api.hpp"
#include "http/server/http_server.hpp"
#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"

namespace clusterkit::consul {

using http::test::RawClient;
using http::test::RawResponse;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class ConsulTest : public testing::Test {
 protected:
  explicit ConsulTest(http::test::FakeCluster::Start start = http::test::FakeCluster::Start::ThreeNodes)
      : cluster_(start), server_(http::test::onFreePort(options()), api_) {
    cluster_.upgrade();
    cluster_.view.id = "node-1";
    api_.attach(server_);
    server_.start();
  }

  // Returns the text of a request. Each line of `headers` must end with CR LF. As with `curl -X PUT`, a
  // request without a body has no Content-Length.
  static std::string textOf(const std::string& method, const std::string& target,
                            const std::string& body = "", const std::string& headers = "") {
    std::string text =
        method + " /v1/" + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n" + headers;
    if (!body.empty()) text += "Content-Length: " + std::to_string(body.size()) + "\r\n";
    return text + "\r\n" + body;
  }
  RawResponse request(const std::string& method, const std::string& target, const std::string& body = "",
                      const std::string& headers = "") const {
    return http::test::exchange(server_.port(), textOf(method, target, body, headers));
  }
  RawResponse get(const std::string& target) const { return request("GET", target); }
  std::string bodyOf(const std::string& target) const { return get(target).body; }
  RawResponse put(const std::string& target, const std::string& body = "") const {
    return request("PUT", target, body);
  }
  static std::uint64_t indexOf(const RawResponse& response) {
    return std::stoull(response.header("X-Consul-Index"));
  }
  // Returns the value of `"name":"…"` in `json`.
  static std::string fieldIn(const std::string& json, const std::string& name) {
    const std::string before = "\"" + name + "\":\"";
    const std::size_t at = json.find(before) + before.size();
    return json.substr(at, json.find('"', at) - at);
  }
  std::string newSession(const std::string& body = R"({"Checks":[]})") const {
    return fieldIn(put("session/create", body).body, "ID");
  }
  // Returns the ignored fields that the API has logged.
  std::vector<std::string> ignored() const {
    const std::lock_guard guard(ignoring_);
    return ignored_;
  }
  void ignore(const std::string& registration, const std::string& fields) {
    const std::lock_guard guard(ignoring_);
    ignored_.push_back(registration + ": " + fields);
  }

  mutable std::mutex ignoring_;
  std::vector<std::string> ignored_;
  http::test::FakeCluster cluster_;
  http::test::FakeServices services_{cluster_};
  const std::shared_ptr<http::AccessControl> access_ = std::make_shared<http::AccessControl>();
  Api api_{cluster_, services_, {"dc1", "1.0", std::bind_front(&ConsulTest::ignore, this)}, access_};
  http::HttpServer server_;

 private:
  static http::ServerOptions options() {
    http::ServerOptions options;
    return options;
  }
};

}  // namespace clusterkit::consul
