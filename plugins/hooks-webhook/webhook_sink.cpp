#include "webhook_sink.hpp"

#include <algorithm>
#include <utility>

#include "http/common/query.hpp"
#include "request.hpp"

namespace clusterkit::webhook {
namespace {

using namespace std::chrono_literals;
using Cause = http::ExchangeError::Cause;

// For a delivery that was given none.
constexpr std::chrono::nanoseconds kDeadline = 60s;
// A connection whose answer takes longer to read away, or is larger, is not worth keeping.
constexpr std::chrono::nanoseconds kFinishTime = 1s;
constexpr std::size_t kBodyLimit = 64 * 1024;

// Reads the answer's body away, so that the next request can be sent, and keeps its start. False: the
// connection is of no more use.
bool finish(http::ClientConnection& connection, const http::WaitLimits& limits, std::string& start) try {
  constexpr std::size_t kKept = 1024;
  std::size_t total = 0;
  connection.readBody(
      [&](std::string_view piece) {
        start += piece.substr(0, kKept - start.size());
        total += piece.size();
        if (total > kBodyLimit) throw http::ExchangeError(Cause::BadResponse, "the body is too large");
      },
      limits.within(kFinishTime, limits.tooLate));
  return connection.keepsAlive();
} catch (const http::ExchangeError&) {
  return false;  // the answer has been taken; only the connection is lost
}

// core/tls gives advice with the names of the client library's options.
std::string withOwnKeys(std::string text) {
  using Names = std::pair<std::string_view, std::string_view>;
  for (const auto& [theirs, ours] :
       {Names("'authorities'", "ca_file"), Names("'certificate' and 'key'", "cert_file and key_file")})
    if (const std::size_t at = text.find(theirs); at != std::string::npos)
      text.replace(at, theirs.size(), ours);
  return text;
}

}  // namespace

WebhookSink::WebhookSink(const Setup& setup)
    : host_(setup.host), settings_(readSettings(setup.config)), dialer_(settings_), pool_(host_) {
  if (settings_.target.secure && settings_.tls.anyServer)
    host_.log(CK_LOG_WARN, "webhook_unverified",
              {{"receiver", settings_.target.authority()},
               {"meaning", "verify = none: events and signatures go to whoever responds"}});
}

Verdict WebhookSink::deliverBatch(SinkBatch& batch) {
  const Event& event = batch.events.front();
  const std::string who = settings_.target.authority();
  // What an earlier life of the node had under way comes again before anything else is done with.
  const bool known = event.attempt() > 1 || !settled_ || settings_.batch > 1;
  try {
    const std::vector<http::Header> headers = currentHeaders(settings_);
    auto [answer, repeated] =
        exchange(requestText(settings_, headers, batch.events, wallSeconds()), limitsOf(event));
    std::vector<std::string> secrets{settings_.target.target, settings_.secret};
    for (const http::Header& header : headers) secrets.push_back(header.value);
    answer.body = excerptOf(std::move(answer.body), secrets);
    const Conflict conflict = conflicts_.meaningOf(answer, event.seq(), known || repeated, host_.now());
    // Rejecting several events makes no dead letter, and teaches the host a batch size that fits.
    const bool isTooLarge = answer.status == 413 && batch.events.size() > 1;
    if (settings_.retryStatuses.contains(answer.status) && !isTooLarge)
      return retryVerdictOf(answer, who, wallSeconds());
    Verdict verdict = verdictOf(answer, who, wallSeconds(), conflict);
    if (verdict.status != CK_RETRY) settled_ = true;
    return verdict;
  } catch (const http::ExchangeError& error) {
    if (error.cause() == Cause::Aborted) return {CK_CANCELLED, who + ": the sink is stopping"};
    if (error.cause() == Cause::TimedOut) return {CK_TIMEOUT, who + ": " + error.what()};
    return retry(who + ": " + withOwnKeys(error.what()));
  } catch (const std::exception& error) {
    return retry(who + ": " + error.what());
  }
}

void WebhookSink::cancel() { stop_.abort(); }

// The event's deadline is on the host's clock.
http::WaitLimits WebhookSink::limitsOf(const Event& event) const {
  const std::uint64_t left = event.deadline() - std::min(event.deadline(), host_.now());
  const std::chrono::nanoseconds time(std::min<std::uint64_t>(left, INT64_MAX / 2));
  return {http::WaitLimits::Clock::now() + (event.deadline() != 0 ? time : kDeadline),
          "gave no complete response in time", &stop_};
}

WebhookSink::Exchanged WebhookSink::exchange(const std::string& request, const http::WaitLimits& limits) {
  std::unique_ptr<http::ClientConnection> idle = pool_.take();
  const bool repeated = idle != nullptr;
  if (idle) {
    try {
      return {post(std::move(idle), request, limits), false};
    } catch (const http::ExchangeError& error) {
      // The receiver has most likely closed it just now. If it did act on the request, the same
      // Idempotency-Key tells.
      if (error.cause() != Cause::NoResponse) throw;
    }
  }
  return {post(dialer_.dial(limits), request, limits), repeated};
}

Answer WebhookSink::post(std::unique_ptr<http::ClientConnection> connection, const std::string& request,
                         const http::WaitLimits& limits) {
  const http::ResponseHead& head = connection->request(request, limits);
  const std::string* retryAfter = head.headers.find("Retry-After");
  const std::string* length = head.headers.find("Content-Length");
  Answer answer{head.status, retryAfter != nullptr ? *retryAfter : ""};
  const bool large = length != nullptr && http::parseDecimal(*length) > kBodyLimit;
  const bool worthReading = answer.status / 100 != 2 || (!large && connection->keepsAlive());
  if (worthReading && finish(*connection, limits, answer.body)) pool_.put(std::move(connection));
  return answer;
}

}  // namespace clusterkit::webhook
