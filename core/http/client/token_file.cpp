#include "http/client/token_file.hpp"

#include <poll.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "http/client/checked_access.hpp"
#include "http/client/error_response.hpp"
#include "os/fork.hpp"

namespace clusterkit::http {
namespace {

// A request with a refused token waits this long for the file before its caller may send it again.
constexpr std::chrono::milliseconds kRefusedTokenPause{500};
constexpr std::chrono::milliseconds kTokenReadInterval{50};

class TokenFilesLock {
  static inline std::mutex mutex;
  ForkGuard noFork_;
  std::lock_guard<std::mutex> lock_{mutex};
};

// A long poll that is repeated must not wait again, because its caller's deadline allows for one wait.
std::string withoutWait(std::string target) {
  const std::size_t at = std::min(target.find("?wait="), target.find("&wait="));
  if (at != std::string::npos) target.replace(at + 1, target.find('&', at + 1) - (at + 1), "wait=0s");
  return target;
}

// The probes outside /v1 ignore the token.
bool showsAcceptance(const std::string& target, int status) {
  return target.starts_with("/v1/") && (status < 400 || status == 404 || status == 409);
}

// The client reads no other header of a 429.
void shortenRetryAfter(ClientAnswer& response) {
  Headers headers;
  headers.add("Retry-After", "1");
  response.headers = std::move(headers);
}

}  // namespace

TokenFile& TokenFile::named(const std::string& path) {
  const TokenFilesLock lock;
  // The map is never destroyed, because a client's threads may still run while the process exits.
  static auto* const files = new std::map<std::string, TokenFile>;
  return files->try_emplace(path, path).first->second;
}

std::string TokenFile::read() try {
  std::string token = readToken(path_);
  const TokenFilesLock lock;
  unusableSince_.reset();
  last_ = token;
  return token;
} catch (const std::runtime_error&) {
  const TokenFilesLock lock;
  if (!unusableSince_) unusableSince_ = Clock::now();
  if (!wasAccepted_ || Clock::now() - *unusableSince_ >= kRenewalGap) throw;
  return last_;
}

ClientAnswer TokenFile::exchange(std::string target, const WaitLimits& limits, const Send& send) {
  std::string token = awaitChange({}, {}, nullptr);
  for (;;) {
    ClientAnswer response = send(target, token);
    const bool mayBeRenewed = record(target, token, response);
    if (response.status != 401 && response.status != 429) return response;
    const Clock::time_point until = Clock::now() + (mayBeRenewed ? kRefusedTokenPause : Clock::duration());
    std::string current = awaitChange(token, std::min(until, limits.deadline), limits.abort);
    if (current == token || Clock::now() >= limits.deadline) {
      if (mayBeRenewed || current != token) response.status = 503;
      return response;
    }
    token = std::move(current);
    target = withoutWait(std::move(target));
  }
}

// Returns true if the response refuses the token, and a new one may still arrive. After several refusals, a
// node responds with 429 for a minute. That must neither hide the cause nor delay the next token.
bool TokenFile::record(const std::string& target, const std::string& token, ClientAnswer& response) {
  const TokenFilesLock lock;
  const bool isKnown = refusal_ && refusal_->token == token;
  if (response.status == 401 && parseErrorResponse(response)) {
    refusal_ = Refusal{token, response, isKnown ? refusal_->since : Clock::now()};
  } else if (response.status == 429 && isKnown) {
    response = refusal_->response;
  } else {
    if (response.status == 429 && wasAccepted_) shortenRetryAfter(response);
    if (!showsAcceptance(target, response.status)) return false;
    wasAccepted_ = true;
    if (token == last_) refusal_.reset();
    return false;
  }
  return wasAccepted_ && Clock::now() - refusal_->since < kRenewalGap;
}

// Returns the file's token as soon as it differs from `token`, and at the latest at `until`.
std::string TokenFile::awaitChange(const std::string& token, Clock::time_point until,
                                   const AbortSwitch* abort) try {
  for (;;) {
    std::string current = read();
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
    if (current != token || left.count() <= 0 || (abort != nullptr && abort->aborted())) return current;
    pollfd aborted{abort != nullptr ? abort->descriptor() : -1, POLLIN, 0};
    ::poll(&aborted, 1, static_cast<int>(std::min(left, kTokenReadInterval).count()));
  }
} catch (const std::runtime_error& error) {
  if (token.empty()) throw ClientError(ClientError::Reached::No, error.what());
  return token;  // The refusal says more, and the next request reports the file.
}

std::optional<ClientAnswer> TokenFile::refusal() const {
  const TokenFilesLock lock;
  return refusal_ ? std::optional(refusal_->response) : std::nullopt;
}

}  // namespace clusterkit::http
