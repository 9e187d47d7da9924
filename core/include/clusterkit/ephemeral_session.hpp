// Keys that exist only while this program runs, like the keys of an etcd lease.
//
//   clusterkit::EphemeralSession session({"10.0.0.1:8080", "10.0.0.2:8080"});
//   session.set("online/web-1", "10.0.0.7:80");
#pragma once

#include <chrono>
#include <clusterkit/client.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

struct SessionOptions {
  // The cluster deletes the keys after this long without a renewal. The range is 1s to 48h.
  Duration ttl = std::chrono::seconds(15);
  std::string name = {};  // a human-readable name of the owner
  // Called at most once, on another thread, when the session cannot be kept. It must not destroy the session.
  // Create a new session to set the keys again.
  std::function<void()> onLost = {};
};

// A thread renews the session until the object is destroyed. Any thread may use it. After a fork(), the
// session stays with the parent: in the child, alive() is false and set() throws "forked".
class EphemeralSession {
 public:
  // Creates the session, or throws ClientError.
  explicit EphemeralSession(const std::vector<std::string>& addresses, const SessionOptions& options = {},
                            const ClientOptions& client = {});
  ~EphemeralSession();  // deletes the keys at once if a node responds promptly
  EphemeralSession(const EphemeralSession&) = delete;
  EphemeralSession& operator=(const EphemeralSession&) = delete;

  // Writes a key and binds it to the session. Empty `bytes` keep an existing value. Returns the new version.
  // Throws ClientError with "locked" if another session has the key, and "no_session" if this one has ended.
  std::uint64_t set(const std::string& key, const std::string& bytes);
  // Returns false as soon as the session can no longer be kept.
  bool alive() const;
  // Returns why the renewal of a lost session has failed, if that is known.
  std::optional<ClientError> lastError() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
