// `clusterkit wait`: for scripts that start nodes and go on when these serve.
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
  std::string text;  // the node's answer, or why there is none
};

Readiness ask(Reader& reader) {
  try {
    const http::ClientAnswer answer = reader.get("/ready");
    // Such a 503 has the body of a 200. One with an error comes from a node that has too many clients.
    if (const auto refusal = http::parseErrorResponse(answer); answer.status == 503 && refusal)
      return {false, refusal->message};
    if (answer.status != 503) return {true, checked(answer)};
    return {false, answerIn(answer.body).text("message").value_or(answer.body)};
  } catch (const http::ClientError& error) {
    return {false, error.what()};
  }
}

}  // namespace

void waitUntilReady(const Session& session, const Arguments& arguments) {
  const std::string longest = arguments.word(0, kMaxPoll);
  const auto time = parseDuration(longest);
  if (!time) throw UsageError("wait '" + longest + "': expected a time such as 30s or 2m");
  session.client.setTimeouts({.connect = 2s, .answer = 2s, .whole = 2s});
  Reader reader(session);
  Readiness now{false, {}};
  const Waited waited = waitUntil(*time, [&] {
    now = ask(reader);
    return now.ready ? std::nullopt : std::optional(Standing{now.text});
  });
  const std::string& address = reader.client().address();
  if (!waited.done)
    throw RequestRefused(address + " is not ready" + (*time == time->zero() ? "" : " after " + longest) +
                         ": " + now.text);
  session.output == Output::Json ? session.out.json(now.text) : session.out.line(address + " is ready");
}

}  // namespace clusterkit::cli
