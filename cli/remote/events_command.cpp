// `clusterkit events`: what has happened in the cluster, one line for each event, and with --follow also what
// happens next.
#include <chrono>
#include <optional>
#include <utility>

#include "base/json_text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/remote/event_lines.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr const char* kWait = "10s";  // of one long poll: shorter than the client's patience

struct Wish {
  bool follow = false, followsMembers = false;
  std::optional<std::uint64_t> since;
  std::string types;
};

Wish wishOf(const Arguments& arguments) {
  Wish wish;
  wish.follow = arguments.has("--follow");
  wish.followsMembers = arguments.has("--follow-members");
  if (arguments.inOrder().size() > (wish.followsMembers ? 4U : 3U)) arguments.refuse();
  if (wish.followsMembers && !wish.follow) arguments.refuse("--follow-members needs --follow");
  for (const std::string& word : arguments.words()) {
    if (const auto number = http::parseDecimal(word))
      wish.since = number;
    else if (word.starts_with("-"))
      throw UsageError("events '" + word + "': expected --follow, a number or types of events");
    else
      wish.types = word;
  }
  return wish;
}

class Follower {
 public:
  Follower(const Session& session, Wish wish) : session_(session), reader_(session), wish_(std::move(wish)) {}

  void run() {
    if (wish_.followsMembers) reader_.followMembers();
    if (!wish_.since) wish_.since = wish_.follow ? place("last_seq") : place("oldest_seq") - 1;
    while (step() || wish_.follow) {
    }
  }

 private:
  std::string target() const {
    std::string out = "/v1/events?limit=1000&since=" + std::to_string(*wish_.since);
    if (!wish_.types.empty()) out += "&types=" + http::percentEncode(wish_.types);
    return out + "&wait=" + (wish_.follow ? kWait : "0s");
  }

  // An answer without `since` is where the journal stands.
  std::uint64_t place(const std::string& name) const {
    return answerIn(checked(session_.client.get("/v1/events"))).requiredNumber(name);
  }

  // Prints what comes next. False when there is nothing more now.
  bool step() {
    const auto answer = wish_.follow ? reader_.follow(target()) : std::optional(reader_.get(target()));
    if (!answer) return true;
    if (wish_.follow && answer->status == 410) return skipGap(*answer);
    // In the order of the fields, which is the order that people know from the documentation.
    const JsonBody page = answerIn(checked(*answer), JsonBody::Names::InOrder);
    for (const JsonBody& event : listIn(page, "events")) print(event);
    const auto last = page.requiredNumber("last_seq");
    const bool moved = last != *wish_.since;
    wish_.since = last;
    return moved;
  }

  void print(const JsonBody& event) const {
    JsonText json;
    if (session_.output == Output::Json)
      session_.out.json(event.write(json).text());
    else if (session_.forPeople())
      session_.out.spans(eventForPeople(event, std::chrono::system_clock::now()));
    else
      session_.out.line(eventFields(event));
    session_.out.flush();
  }

  bool skipGap(const http::ClientAnswer& answer) {
    const auto oldest = answer.number(http::kOldestSeqHeader);
    if (!oldest) throw RequestRefused("the node does not say which event is the oldest");
    say("the events from " + std::to_string(*wish_.since + 1) + " to " + std::to_string(*oldest - 1) +
        " are no longer retained");
    wish_.since = *oldest - 1;
    return true;
  }

  const Session& session_;
  Reader reader_;
  Wish wish_;
};

}  // namespace

// Follows until it is killed or cannot go on; a node that does not answer for a while is asked again.
void events(const Session& session, const Arguments& arguments) {
  Follower(session, wishOf(arguments)).run();
}

}  // namespace clusterkit::cli
