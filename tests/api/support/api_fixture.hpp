// The real API on a real server, in front of a FakeCluster.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "api/api.hpp"
#include "api/support/fake_backends.hpp"
#include "api/support/fake_cluster.hpp"
#include "http/server/http_server.hpp"
#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"

namespace clusterkit::http::test {

class ApiTest : public testing::Test {
 protected:
  explicit ApiTest(FakeCluster::Start start = FakeCluster::Start::ThreeNodes, ServerOptions options = {})
      : cluster_(start), apis_(makeApis()), server_(onFreePort(std::move(options)), handlers()) {
    for (Api& api : apis_) api.attach(server_);
    server_.start();
  }

  // `headers`: lines that end with CR LF. A body, or PUT and POST, get a Content-Length.
  RawResponse request(const std::string& method, const std::string& target, const std::string& body = "",
                      const std::string& headers = "") const {
    std::string text = method + " " + target + " HTTP/1.1\r\nHost: test\r\nConnection: close\r\n" + headers;
    if (!body.empty() || method == "PUT" || method == "POST") {
      text += "Content-Length: " + std::to_string(body.size()) + "\r\n";
    }
    return exchange(server_.port(), text + "\r\n" + body);
  }
  RawResponse get(const std::string& target, const std::string& headers = "") const {
    return request("GET", target, "", headers);
  }
  RawResponse put(const std::string& target, const std::string& body, const std::string& headers = "") const {
    return request("PUT", target, body, headers);
  }
  RawResponse post(const std::string& target, const std::string& body = "",
                   const std::string& headers = "") const {
    return request("POST", target, body, headers);
  }
  void expectError(const RawResponse& response, int status, const std::string& code,
                   const std::string& outcome) const {
    EXPECT_EQ(response.status, status) << response.body;
    EXPECT_EQ(response.body.find("{\"error\":{\"code\":\"" + code + "\",\"message\":\""), 0U)
        << response.body;
    EXPECT_NE(response.body.find(",\"outcome\":\"" + outcome + "\"}}"), std::string::npos) << response.body;
  }

  FakeCluster cluster_;
  FakeBackends backends_{cluster_};
  FakeServices& services_ = backends_.services;
  const std::shared_ptr<AccessControl> access_ = std::make_shared<AccessControl>();
  std::deque<Api> apis_;  // one for each thread
  HttpServer server_;

 private:
  std::deque<Api> makeApis() {
    std::deque<Api> apis;
    for (std::size_t i = 0; i < threadsUnderTest(); ++i)
      apis.emplace_back(backends_, IpFormat::Address, access_);
    return apis;
  }
  std::vector<RequestHandler*> handlers() {
    std::vector<RequestHandler*> out;
    for (Api& api : apis_) out.push_back(&api);
    return out;
  }
};

// A node that has joined nothing yet.
class LonelyApiTest : public ApiTest {
 protected:
  LonelyApiTest() : ApiTest(FakeCluster::Start::Empty) {}
};

}  // namespace clusterkit::http::test
