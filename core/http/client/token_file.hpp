// Sends requests with the token of a file, and carries them through a renewal of that token. The rules are
// those of "Token files" in docs/reference/clients.md, which the Go and Python clients follow too.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "http/client/http_client.hpp"

namespace clusterkit::http {

// Any thread may use a TokenFile, and so may the child of a fork. No mutex is held while the file is read.
class TokenFile {
 public:
  using Clock = WaitLimits::Clock;
  // A token may be refused, or the file may be unusable, for this long before that is a final error.
  static constexpr std::chrono::seconds kRenewalGap{5};

  explicit TokenFile(std::string path) : path_(std::move(path)) {}
  // Returns the process's object for this path, so that a new lock or watch knows what the others have seen.
  static TokenFile& named(const std::string& path);

  // Returns the file's token, or the former one while the file is being rewritten. Throws like readToken().
  std::string read();

  using Send = std::function<ClientAnswer(const std::string& target, const std::string& token)>;
  // Calls `send`, and again if the node refuses a token that the file no longer has. While a new token may
  // still arrive, a refusal gets the status 503, so that callers retry it as they do in an outage. Throws
  // ClientError if the file is unusable, and whatever `send` throws.
  ClientAnswer exchange(std::string target, const WaitLimits& limits, const Send& send);

  // Returns the last 401, unless a node has accepted a request since.
  std::optional<ClientAnswer> refusal() const;

 private:
  struct Refusal {
    std::string token;
    ClientAnswer response;
    Clock::time_point since;
  };

  bool record(const std::string& target, const std::string& token, ClientAnswer& response);
  std::string awaitChange(const std::string& token, Clock::time_point until, const AbortSwitch* abort);

  const std::string path_;
  // One mutex for the whole process guards the members below.
  std::string last_;
  bool wasAccepted_ = false;  // A node has accepted a token from this file.
  std::optional<Clock::time_point> unusableSince_;
  std::optional<Refusal> refusal_;
};

}  // namespace clusterkit::http
