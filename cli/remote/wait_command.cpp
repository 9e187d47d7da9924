// `clusterkit wait`: for scripts that start nodes, and continue once these are ready.
#include <chrono>
#include <optional>

#include "base/units.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "http/client/error_response.hpp"

namespace clusterkit::cli {
namespace {

using namespace std::chrono_literals;

constexpr const char* kMaxPoll = "30s";

struct Readiness {
  bool ready;
  std::string text;  // The node's response, or the reason why there is none.
};

Readiness ask(Reader& reader) {
  try {
    const http::ClientAnswer response = reader.get("/ready");
    // A node that is not ready sends a 503 with the body of a 200. A 503 with an error means that it has too
    // many clients.
    if (const auto refusal = http::parseErrorResponse(response); response.status == 503 && refusal)
      return {false, refusal->message};
    if (response.status != 503) return {true, checked(response)};
    return {false, answerIn(response.body).text("message").value_or(response.body)};
  } catch (const http::ClientError& error) {
    return {false, error.what()};
  }
}

}  // namespace

void waitUntilReady(const Session& session, const Arguments& arguments) {
  const std::string timeout = arguments.word(0, kMaxPoll);
  const auto time = parseDuration(timeout);
  if (!time) throw UsageError("wait '" + timeout + "': expected a time such as 30s or 2m");
  session.client.setTimeouts({.connect = 2s, .answer = 2s, .whole = 2s});
  Reader reader(session);
  Readiness now{false, {}};
  const Waited waited = waitUntil(*time, [&] {
    now = ask(reader);
    return now.ready ? std::nullopt : std::optional(Pending{now.text});
  });
  const std::string& address = reader.client().address();
  if (!waited.done)
    throw RequestRefused(address + " is not ready" + (*time == time->zero() ? "" : " after " + timeout) +
                         ": " + now.text);
  session.output == Output::Json ? session.out.json(now.text) : session.out.line(address + " is ready");
}

}  // namespace clusterkit::cli
