// What commands share that ask again and again: until something is done, or until they are ended.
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

// Reads from the session's node, and from another one of its nodes when that one is away.
class Reader {
 public:
  explicit Reader(const Session& session) : session_(session) {}

  // Throws http::ClientError. After that, and after a 503, the next call chooses a node anew.
  http::ClientAnswer get(const std::string& target);
  // For commands that follow something. Nothing: the node is away or busy; it has said so once, and made a pause.
  std::optional<http::ClientAnswer> follow(const std::string& target);
  http::HttpClient& client() { return other_ ? *other_ : session_.client; }

 private:
  const Session& session_;
  std::unique_ptr<http::HttpClient> other_;
  bool failed_ = false, told_ = false;
};

inline constexpr std::chrono::hours kUsualWait{1};
// Of `--wait [TIME]`; nothing without the flag.
std::optional<Duration> parseWait(const Arguments& arguments);

struct Standing {
  std::string text;  // what is missing
  std::uint64_t done = 0, total = 0;
};

struct Waited {
  bool done;
  std::string last = {};  // when the time is over: what was missing
};
// Calls `look` until it returns nothing, and shows each Standing as progress.
Waited waitUntil(Duration longest, const std::function<std::optional<Standing>()>& look);

// Reads `target` until `judge` returns nothing for a response, and gives that response. It waits through outages, and skips
// responses of a node that has not applied `change` yet. Throws RequestRefused with `what` when the time is over.
http::ClientAnswer awaitChange(
    const Session& session, const http::ClientAnswer& change, const std::string& target, Duration longest,
    const std::string& what, const std::function<std::optional<Standing>(const http::ClientAnswer&)>& judge);

}  // namespace clusterkit::cli
