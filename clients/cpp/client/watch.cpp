// Implements the public Watch, which long-polls GET /v1/watch and returns one change at a time.
#include <clusterkit/watch.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <iterator>
#include <utility>

#include "base/text.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/value_json.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"
#include "os/fork.hpp"

namespace clusterkit {
namespace {

WatchedChange::Kind kindOfChange(const std::string& word) {
  using Kind = WatchedChange::Kind;
  if (word == "reset") return Kind::Reset;
  if (word == "present") return Kind::Present;
  if (word == "synced") return Kind::Synced;
  if (word == "set") return Kind::Set;
  if (word == "deleted") return Kind::Deleted;
  throw JsonError(inQuotes(word) + " is not a kind of change");
}

WatchedChange parseChange(const JsonBody& json) {
  return {.kind = kindOfChange(json.requiredText("change")),
          .key = json.text("key").value_or(""),
          .bytes = parseValueBytes(json).value_or(""),
          .version = json.number("version").value_or(0),
          .expired = json.flag("expired").value_or(false),
          .cursor = json.text("cursor").value_or("")};
}

}  // namespace

void WatchedChange::applyTo(std::map<std::string, std::string>& values) const {
  if (kind == Kind::Reset) values.clear();
  if (kind == Kind::Present || kind == Kind::Set) values[key] = bytes;
  if (kind == Kind::Deleted) values.erase(key);
}

struct Watch::Parts {
  Parts(const std::vector<std::string>& addresses, const std::string& query, const ClientOptions& client,
        const std::string& from)
      : connections(addresses, accessOf(client, addresses)), target("/v1/watch?" + query) {
    const std::string start = from.empty() ? "" : "&cursor=" + http::percentEncode(from);
    take(
        ask(connections, {.target = target + start + "&wait=0s", .headers = headers}, endOf(client.timeout)));
  }

  void take(const http::ClientAnswer& response) {
    std::vector<WatchedChange> changes;
    std::string next = read([&] {
      const JsonBody page(response.body);
      for (const JsonBody& change : page.objects("changes")) changes.push_back(parseChange(change));
      return page.requiredText("cursor");
    });
    const ForkGuard whole;
    cursor = std::move(next);
    std::move(changes.begin(), changes.end(), std::back_inserter(unread));
  }

  void poll(MonotonicTime until) {
    take(longPoll(connections, target + "&cursor=" + http::percentEncode(cursor), until, {}, headers));
  }

  Connections connections;
  const std::string target;
  const std::vector<http::Header> headers = {{http::kCursorsHeader, "true"}};
  std::string cursor;  // The cursor points past the changes in `unread`.
  std::deque<WatchedChange> unread;
};

Watch Watch::ofKey(const std::vector<std::string>& addresses, const std::string& key,
                   const ClientOptions& client, const std::string& cursor) {
  return Watch(std::make_unique<Parts>(addresses, "key=" + http::percentEncode(key), client, cursor));
}

Watch Watch::ofPrefix(const std::vector<std::string>& addresses, const std::string& prefix,
                      const ClientOptions& client, const std::string& cursor) {
  return Watch(std::make_unique<Parts>(addresses, "prefix=" + http::percentEncode(prefix), client, cursor));
}

Watch::Watch(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
Watch::~Watch() = default;
Watch::Watch(Watch&& other) noexcept = default;
Watch& Watch::operator=(Watch&& other) noexcept = default;

std::optional<WatchedChange> Watch::next(Duration wait) {
  const MonotonicTime until = endOf(wait);
  while (!parts_->connections.aborted()) {
    if (!parts_->unread.empty()) {
      const ForkGuard whole;
      WatchedChange change = std::move(parts_->unread.front());
      parts_->unread.pop_front();
      return change;
    }
    try {
      parts_->poll(until);
    } catch (const ClientError&) {
      if (!parts_->connections.aborted()) throw;
    }
    if (parts_->unread.empty() && std::chrono::steady_clock::now() >= until) break;
  }
  return std::nullopt;
}

void Watch::stop() { parts_->connections.abort(); }

}  // namespace clusterkit
