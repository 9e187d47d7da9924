// Implements the public EphemeralSession as a KeptSession that acquires its keys.
#include <clusterkit/ephemeral_session.hpp>

#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/kept_session.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/common/query.hpp"
#include "os/fork.hpp"
#include "os/random.hpp"

namespace clusterkit {

struct EphemeralSession::Parts {
  Parts(const std::vector<std::string>& addresses, const SessionOptions& options, const Access& access,
        Duration limit)
      : timeout(limit), connections(addresses, access) {
    kept->emplace(addresses, LockOptions{.ttl = options.ttl, .name = options.name, .onLost = options.onLost},
                  access, timeout, KeptSession::Purpose::EphemeralKeys);
  }

  const Duration timeout;
  Connections connections;
  PerProcess<std::optional<KeptSession>> kept;  // This is empty in the child of a fork.
};

EphemeralSession::EphemeralSession(const std::vector<std::string>& addresses, const SessionOptions& options,
                                   const ClientOptions& client)
    : parts_(std::make_unique<Parts>(addresses, options, accessOf(client, addresses), client.timeout)) {}

EphemeralSession::~EphemeralSession() = default;

std::uint64_t EphemeralSession::set(const std::string& key, const std::string& bytes) {
  const std::optional<KeptSession>& kept = parts_->kept.get();
  if (!kept) throw ClientError("forked", "this session belongs to the parent process: create a new one");
  if (key.empty()) throw ClientError("invalid", "a key must have 1 to 512 bytes, this one has 0");
  if (kept->lost()) throw ClientError("no_session", "the session has ended: create a new one");
  const NodeRequest request{.method = http::Method::put,
                            .target = "/v1/kv/" + http::percentEncode(key) + "?acquire=" + kept->id(),
                            .body = bytes,
                            .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}}};
  return ask(parts_->connections, request, endOf(parts_->timeout)).number(http::kVersionHeader).value_or(0);
}

std::optional<ClientError> EphemeralSession::lastError() const {
  const std::optional<KeptSession>& kept = parts_->kept.get();
  return kept ? kept->lastError() : std::nullopt;
}

bool EphemeralSession::alive() const {
  const std::optional<KeptSession>& kept = parts_->kept.get();
  return kept && !kept->lost();
}

}  // namespace clusterkit
