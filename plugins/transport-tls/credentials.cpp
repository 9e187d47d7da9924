#include "credentials.hpp"

#include <algorithm>
#include <utility>

#include "settings.hpp"

namespace clusterkit::tls_transport {
namespace {

constexpr std::uint64_t kRemindAfter = 3600 * kSecond;

std::string optionOf(tls::FileError::Of file) {
  using Of = tls::FileError::Of;
  return file == Of::Certificate ? "certificate" : file == Of::Key ? "key" : "authorities";
}

}  // namespace

// The stamps are taken first, so the next check detects a change that happens while the files are read.
Credentials readCredentials(const tls::Files& files, const std::string& preferredName) try {
  Credentials read{tls::FileStamps(files), tls::Context::forPeers(files), {}};
  read.own = tls::ownIdentity(*read.context, files);
  if (read.own.identity.has(preferredName)) read.own.identity.name = preferredName;
  return read;
} catch (const tls::FileError& error) {
  throw Error(CK_INVALID, optionOf(error.of()) + ": " + error.what());
} catch (const tls::SetupError& error) {
  throw Error(CK_UNSUPPORTED, error.what());
}

Validity validityOf(const tls::Identity& identity, std::chrono::system_clock::time_point now) {
  using namespace std::chrono;
  const sys_seconds second = floor<seconds>(now);
  if (second < identity.begins || second >= identity.ends) return Validity::OutOfTime;
  const seconds soon = std::min<seconds>((identity.ends - identity.begins) / 5, days(30));
  return identity.ends - second < soon ? Validity::EndsSoon : Validity::Good;
}

struct CredentialWatch::FileCheck {
  std::weak_ptr<CredentialWatch*> watch;
  Host host;
  tls::Files files;
  std::string name;
  tls::FileStamps inUse, seen;
  std::optional<Credentials> fresh = {};
  std::string problem = {};

  // Runs on the host's pool. Refused files are reread each time, because a certificate may become valid
  // later.
  void run() noexcept try {
    const tls::FileStamps before = std::exchange(seen, tls::FileStamps(files));
    if (seen == inUse || seen != before) return;
    Credentials read = readCredentials(files, name);
    problem = tls::whyNotOf(name, read.own, files);
    if (problem.empty()) fresh = std::move(read);
  } catch (const std::exception& error) {
    problem = error.what();
  }
};

CredentialWatch::CredentialWatch(Host host, tls::Files files, Credentials first)
    : host_(host), files_(std::move(files)), present_(std::move(first)), seen_(present_.stamps) {
  reportValidity();
}

void CredentialWatch::checkFiles() {
  reportValidity();
  if (checking_) return;
  auto job = std::make_unique<FileCheck>(FileCheck{self_, host_, files_, name(), present_.stamps, seen_});
  const auto work = [](void* arg) noexcept { static_cast<FileCheck*>(arg)->run(); };
  const auto done = [](void* arg) noexcept {
    const std::unique_ptr<FileCheck> result(static_cast<FileCheck*>(arg));
    try {
      if (const auto watch = result->watch.lock()) (*watch)->onFilesChecked(*result);
    } catch (...) {
      result->host.fatal(currentError());
    }
  };
  // If the pool refuses the job, the next call tries again.
  checking_ = host_.raw()->offload(host_.raw()->cx, work, done, job.get()) == CK_OK;
  if (checking_) (void)job.release();
}

void CredentialWatch::onFilesChecked(FileCheck& result) {
  checking_ = false;
  seen_ = result.seen;
  if (std::exchange(refusedBecause_, result.problem) != result.problem && !result.problem.empty())
    host_.log(CK_LOG_ERROR, "transport_files_refused",
              {{"reason", result.problem}, {"effect", "the files that were read before stay in use"}});
  host_.gauge("certificate_refused", refusedBecause_.empty() ? 0 : 1);
  if (!result.fresh) return;
  present_ = std::move(*result.fresh);
  host_.log(CK_LOG_INFO, "transport_files_read", {{"certificate", files_.certificate}});
  reportValidity();
}

// Validity is judged by the system clock, as OpenSSL does.
void CredentialWatch::reportValidity() {
  using namespace std::chrono;
  const tls::Identity& own = present_.own.identity;
  const system_clock::time_point now = system_clock::now();
  const seconds left = own.ends - floor<seconds>(now);
  host_.gauge("certificate_seconds_left", static_cast<double>(left.count()));
  const auto setGauges = [this](const char* begin, const char* end,
                                const std::optional<tls::Period>& period) {
    if (!period) return;
    host_.gauge(begin, static_cast<double>(period->begins.time_since_epoch().count()));
    host_.gauge(end, static_cast<double>(period->ends.time_since_epoch().count()));
  };
  setGauges("certificate_begin_seconds", "certificate_end_seconds", present_.context->own());
  setGauges("authority_begin_seconds", "authority_end_seconds",
            present_.context->nextAuthority(floor<seconds>(now)));
  const Validity validity = validityOf(own, now);
  if (std::exchange(loggedValidity_, validity) == validity && host_.now() < remindAt_) return;
  remindAt_ = host_.now() + kRemindAfter;
  if (validity == Validity::EndsSoon)
    host_.log(CK_LOG_WARN, "transport_certificate_expires",
              {{"certificate", files_.certificate}, {"hours_left", floor<hours>(left).count()}});
  if (validity == Validity::OutOfTime)
    host_.log(CK_LOG_ERROR, "transport_certificate_invalid",
              {{"certificate", files_.certificate},
               {"reason", left.count() > 0 ? "it or its CA is not valid yet" : "it or its CA has expired"},
               {"effect", "other nodes refuse this node"}});
}

}  // namespace clusterkit::tls_transport
