// Implements the public Lock as a Contender that leaves the key's value as it is.
#include <clusterkit/lock.hpp>

#include <utility>

#include "clients/cpp/client/locks/contender.hpp"

namespace clusterkit {

struct Lock::Parts {
  Contender contender;
};

Lock::Lock(std::vector<std::string> addresses, std::string key, LockOptions options, ClientOptions client) {
  Access access = accessOf(client, addresses);
  parts_.reset(new Parts{{std::move(addresses), std::move(key), std::move(options), std::move(access),
                          client.timeout, KeptSession::Purpose::OneLock}});
}

Lock::~Lock() { parts_->contender.releaseQuietly(); }

bool Lock::acquire(Duration wait) { return parts_->contender.acquire("", wait); }

bool Lock::release() { return parts_->contender.release(); }

void Lock::stop() { parts_->contender.stop(); }

bool Lock::held() const { return parts_->contender.held(); }

LogIndex Lock::index() const { return parts_->contender.index(); }

WriteFence Lock::fence() const { return parts_->contender.fence(); }

std::optional<ClientError> Lock::lastError() const { return parts_->contender.lastError(); }

MonotonicTime Lock::heldUntil() const { return parts_->contender.heldUntil(); }

}  // namespace clusterkit
