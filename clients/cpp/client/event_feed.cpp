#include "clients/cpp/client/event_feed.hpp"

#include <algorithm>

#include "clients/cpp/client/requests.hpp"
#include "http/common/query.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr Duration kResponseMargin = 3s;  // A node has this long to respond after its wait is over.

std::string eventsTarget(const std::vector<std::string>& types) {
  std::string list;
  for (const std::string& type : types) list += (list.empty() ? "" : ",") + type;
  return "/v1/events?limit=1000" + (list.empty() ? "" : "&types=" + http::percentEncode(list));
}

}  // namespace

MonotonicTime endOf(Duration wait) { return Clock::now() + std::clamp<Duration>(wait, 0s, 24h * 365); }

http::ClientAnswer longPoll(Connections& connections, const std::string& target, MonotonicTime until,
                            std::initializer_list<int> also, const std::vector<http::Header>& headers) {
  const auto poll = [&] {
    const Duration wait = std::clamp<Duration>(until - Clock::now(), 0s, EventFeed::kTurn);
    const auto millis = std::chrono::ceil<std::chrono::milliseconds>(wait).count();
    return NodeRequest{.target = target + "&wait=" + std::to_string(millis) + "ms",
                       .headers = headers,
                       .silence = wait + kResponseMargin};
  };
  return buildAndAsk(connections, poll, until + kResponseMargin, also);
}

EventFeed::EventFeed(const std::vector<std::string>& addresses, const std::vector<std::string>& types,
                     Access access)
    : connections_(addresses, std::move(access)), target_(eventsTarget(types)) {}

void EventFeed::beginNow(MonotonicTime until) {
  const http::ClientAnswer response = ask(connections_, {.target = target_}, until);
  last_ = read([&] { return parsePage(response, {}).last; });
}

std::vector<NodeEvent> EventFeed::next(MonotonicTime until) {
  const http::ClientAnswer response =
      longPoll(connections_, target_ + "&since=" + std::to_string(last_.value), until, {410});
  EventPage page = read([&] { return parsePage(response, last_); });
  last_ = page.last;
  return std::move(page.events);
}

}  // namespace clusterkit
