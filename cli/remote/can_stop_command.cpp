// `clusterkit can-stop` tells whether the cluster can spare a node now, for rolling restarts.
#include <utility>

#include "base/json_text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/node_access.hpp"
#include "cli/common/waiting.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

struct StopResult {
  bool canStop = false, permanent = false;
  std::string reason;

  static StopResult notNow(std::string why) { return {.reason = std::move(why)}; }
};

StopResult askAboutStop(Reader& reader, const std::string& id) {
  const http::ClientAnswer response = reader.get("/v1/nodes/" + http::percentEncode(id) + "/can-stop");
  if (response.status == 429 || response.status > 501)
    return StopResult::notNow(reader.client().address() + " responds with status " +
                              std::to_string(response.status));
  const JsonBody body = answerIn(checked(response));
  return {body.flag("can_stop") == true, body.flag("permanent") == true, body.requiredText("reason")};
}

}  // namespace

void canStop(const Session& session, const Arguments& arguments) {
  const std::optional<Duration> timeout = parseWait(arguments);
  if (arguments.words().empty() && session.nodes.size() > 1)
    arguments.refuse("NODE is needed with several addresses");
  const std::string id =
      arguments.words().empty()
          ? cell(answerIn(checked(session.client.get("/v1/status"))).requiredObject("node"), "id")
          : arguments.word(0);
  Reader reader(session);
  StopResult result;
  waitUntil(timeout.value_or(Duration()), [&]() -> std::optional<Pending> {
    try {
      result = askAboutStop(reader, id);
    } catch (const http::ClientError& error) {
      if (!timeout) throw;
      // The node that is asked may be the one that has just restarted.
      result = StopResult::notNow(error.what());
    }
    return result.canStop || result.permanent ? std::nullopt : std::optional(Pending{result.reason});
  });
  if (session.output == Output::Json) {
    JsonText json;
    json.beginObject().field("node", id).flag("can_stop", result.canStop).flag("permanent", result.permanent);
    session.out.json(json.field("reason", result.reason).endObject().take());
  } else {
    const char* refusal = result.permanent ? " cannot stop without an outage: " : " must not stop now: ";
    session.out.line(id + (result.canStop ? " can stop: " : refusal) + result.reason);
  }
  if (!result.canStop) throw CommandFailed(1, "");
}

}  // namespace clusterkit::cli
