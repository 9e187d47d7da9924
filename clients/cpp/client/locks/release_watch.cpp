#include "clients/cpp/client/locks/release_watch.hpp"

#include <utility>

#include "base/json_body.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"

namespace clusterkit {

ReleaseWatch::ReleaseWatch(const std::vector<std::string>& addresses, const std::string& key, Access access)
    : connections_(addresses, std::move(access)), target_("/v1/watch?key=" + http::percentEncode(key)) {}

void ReleaseWatch::await(MonotonicTime until) {
  const std::string from = cursor_.empty() ? "" : "&cursor=" + http::percentEncode(cursor_);
  const http::ClientAnswer response =
      longPoll(connections_, target_ + from, until, {}, {{http::kUntilUnlockedHeader, "true"}});
  cursor_ = read([&] { return JsonBody(response.body).requiredText("cursor"); });
}

}  // namespace clusterkit
