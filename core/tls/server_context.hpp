// The TLS context of a server, reloaded when its files change.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <string>

#include "tls/context.hpp"
#include "tls/file_stamps.hpp"

namespace clusterkit::tls {

// After a reload, new connections get the new context, and existing ones keep theirs. If the new files cannot
// be used, the last good context stays in use. The class is thread-safe.
class ServerContext {
 public:
  struct News {
    enum class What : std::uint8_t { Taken, Refused };  // This says what happened to the changed files.
    What what;
    std::string text;  // This is the reason for Refused. For Taken, it is a warning or empty.
  };
  using OnReload = std::function<void(const News&)>;
  using Time = std::chrono::steady_clock::time_point;

  // Throws SetupError if the files cannot be used. `onReload` is called only for later changes, inside at()
  // and with the lock held.
  ServerContext(Files files, ClientCertificates clients, OnReload onReload);

  // Returns the current context. Checks the files first, at most once per second.
  std::shared_ptr<const Context> at(Time now);
  // Returns whether the files have changed to something that cannot be used.
  bool refusesFiles() const { return refusesFiles_; }

 private:
  const Files files_;
  const ClientCertificates clients_;
  const OnReload onReload_;
  std::atomic<bool> refusesFiles_{false};
  std::mutex mutex_;  // This guards the members below.
  FileStamps stamps_;
  std::shared_ptr<const Context> present_;
  Time lookedAt_{};
};

}  // namespace clusterkit::tls
