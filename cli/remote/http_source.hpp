// Lets the diagnosis send requests to a node with the user's credentials.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "cli/common/answers.hpp"
#include "diagnosis/source.hpp"

namespace clusterkit::cli {

class HttpSource final : public diagnosis::Source {
 public:
  // The client must outlive this object.
  explicit HttpSource(http::HttpClient& client) : client_(client) {}
  explicit HttpSource(std::unique_ptr<http::HttpClient> client) : own_(std::move(client)), client_(*own_) {}

  http::ClientAnswer get(const std::string& target) override {
    http::ClientAnswer response = client_.get(target);
    if (response.status == 401) checked(response);  // This throws, and says how to log in.
    return response;
  }
  std::string address() const override { return client_.address(); }

 private:
  std::unique_ptr<http::HttpClient> own_;
  http::HttpClient& client_;
};

}  // namespace clusterkit::cli
