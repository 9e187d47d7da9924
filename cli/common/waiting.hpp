// Helpers for commands that poll, until something is done or until they are interrupted.
#pragma once

#include <chrono>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Reader sends GET requests to the session's node, and fails over to the session's other nodes. The Session
// must outlive it.
class Reader {
 public:
  // `headers` are sent with every request.
  explicit Reader(const Session& session, std::vector<http::Header> headers = {})
      : session_(session), headers_(std::move(headers)) {}

  // Makes the reader fail over to the cluster's current members too. They then get the session's token.
  void followMembers();
  // Throws http::ClientError. After that, and after a 429, 502, 503 or 504, the next call chooses a node
  // again.
  http::ClientAnswer get(const std::string& target);
  // Works like get(), for commands that follow something. If the node is unreachable or busy, it says so once
  // per outage, sleeps for a second, and returns nothing.
  std::optional<http::ClientAnswer> follow(const std::string& target);
  http::HttpClient& client() { return other_ ? *other_ : session_.client; }

 private:
  void chooseNode();

  const Session& session_;
  const std::vector<http::Header> headers_;
  std::unique_ptr<http::HttpClient> other_;
  bool failed_ = false, outageReported_ = false, needsMembers_ = false;
};

inline constexpr std::chrono::hours kUsualWait{1};
// Parses `--wait [TIME]`. Returns nothing without the flag, and kUsualWait without a time. Throws UsageError.
std::optional<Duration> parseWait(const Arguments& arguments);

// The state of something that is not done yet.
struct Pending {
  std::string text;  // What is still missing.
  // If `total` is not 0, the progress line has a bar.
  std::uint64_t done = 0, total = 0;
};

struct Waited {
  bool done;
  std::string last = {};  // After a timeout, what was still missing.
};
// Calls `pollOnce` until it returns nothing or `timeout` has passed, and shows each Pending as progress.
Waited waitUntil(Duration timeout, const std::function<std::optional<Pending>()>& pollOnce);

// Reads `target` until `progressOf` returns nothing for a response, and returns that response. It waits
// through outages, and skips responses of a node that has not applied `change` yet. After `timeout`, throws
// RequestRefused with `what` in its message.
http::ClientAnswer awaitChange(
    const Session& session, const http::ClientAnswer& change, const std::string& target, Duration timeout,
    const std::string& what,
    const std::function<std::optional<Pending>(const http::ClientAnswer&)>& progressOf);

}  // namespace clusterkit::cli
