#include "cli/run/ephemeral_put.hpp"

#include <signal.h>

#include <clusterkit/ephemeral_session.hpp>

#include "base/json_text.hpp"
#include "cli/common/answers.hpp"
#include "cli/run/session_options.hpp"
#include "cli/run/stop_signals.hpp"

namespace clusterkit::cli {

void putEphemeral(const Session& session, const Arguments& arguments, const std::string& value) {
  for (const Arguments::Given& given : arguments.inOrder())
    if (!given.flag.empty() && given.flag != "--ephemeral" && given.flag != "--ttl")
      arguments.refuse(given.flag + " does not go with --ephemeral");
  const std::string& key = arguments.word(0);
  const SessionOptions options{.ttl = parseSessionTtl(arguments), .name = holderName()};
  const KnownNodes nodes = nodesOf(session);
  EphemeralSession kept(nodes.addresses, options, optionsOf(session.client.access().get(), nodes));
  const sigset_t stops = blockStopSignals();
  JsonText json;
  json.beginObject().field("key", key).field("version", kept.set(key, value)).endObject();
  printDone(session, json.text(), key + " is set; Ctrl-C deletes it");
  session.out.flush();
  const timespec interval{.tv_sec = 0, .tv_nsec = 250'000'000};
  while (kept.alive())
    if (::sigtimedwait(&stops, nullptr, &interval) > 0) return;
  const auto error = kept.lastError();
  throw CommandFailed(1, "the session of '" + key + "' is lost, so the cluster deletes the key" +
                             (error ? std::string(": ") + error->what() : ""));
}

}  // namespace clusterkit::cli
