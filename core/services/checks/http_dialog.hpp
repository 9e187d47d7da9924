// An HTTP check: its request, the redirects that it follows, and its result. Pure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "http/common/response_parser.hpp"
#include "services/checks/check_dialog.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {

class HttpDialog final : public CheckDialog {
 public:
  HttpDialog(CheckSpec check, const HttpTarget& target);

  CheckPeer peer() const override { return {url_.server, url_.secure, check_.serverName, "http/1.1"}; }
  std::string takeBytesToSend() override { return std::exchange(request_, {}); }
  Step take(std::string_view bytes, bool last) override;
  std::optional<CheckResult> resultSoFar() const override;

 private:
  void ask();
  const std::string* locationToFollow() const;
  Step follow(const std::string& location);
  CheckResult resultOfResponse() const;

  CheckSpec check_;  // Method, headers, body and server name are those of the current request.
  Url url_;
  // A server may echo these credentials, so they are masked in the output.
  std::vector<std::string> secrets_;
  std::string request_;
  std::unique_ptr<http::ResponseParser> response_;
  int redirects_ = 0;
};

}  // namespace clusterkit
