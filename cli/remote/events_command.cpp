// `clusterkit events`: what has happened in the cluster, one line for each event, and with --follow also what
// happens next.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/output/words.hpp"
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

// Returns the wanted types among those that the cluster retains beyond `events.retain`, separated by commas.
std::string olderTypesIn(const JsonBody& history, const std::string& wanted) {
  const std::vector<std::string> words = splitTrimmed(wanted, ',');
  std::string types;
  for (const std::string& type : splitTrimmed(history.text("older_types").value_or(""), ','))
    if (wanted.empty() || std::ranges::contains(words, type)) types += (types.empty() ? "" : ",") + type;
  return types;
}

std::uint64_t oldestIn(const http::ClientAnswer& cut) {
  const auto oldest = cut.number(http::kOldestSeqHeader);
  if (!oldest) throw RequestRefused("the node does not say which event is the oldest");
  return *oldest;
}

class Follower {
 public:
  Follower(const Session& session, Wish wish) : session_(session), reader_(session), wish_(std::move(wish)) {}

  void run() {
    if (wish_.followsMembers) reader_.followMembers();
    if (!wish_.since && !wish_.follow) return listHistory();
    since_ = wish_.since ? *wish_.since : bounds().requiredNumber("last_seq");
    while (step() || wish_.follow) {
    }
  }

 private:
  std::string target(const std::string& types) const {
    std::string out = "/v1/events?limit=1000&since=" + std::to_string(since_);
    if (!types.empty()) out += "&types=" + http::percentEncode(types);
    return out + "&wait=" + (wish_.follow ? kWait : "0s");
  }

  // A response without `since` says where the history of the wanted types begins and ends.
  JsonBody bounds() const {
    const std::string query = wish_.types.empty() ? "" : "?types=" + http::percentEncode(wish_.types);
    return answerIn(checked(session_.client.get("/v1/events" + query)));
  }

  // Prints what comes next. False when there is nothing more now.
  bool step() {
    const std::string next = target(wish_.types);
    const auto answer = wish_.follow ? reader_.follow(next) : std::optional(reader_.get(next));
    if (!answer) return true;
    return wish_.follow && answer->status == 410 ? skipGap(*answer) : printPage(*answer);
  }

  // Prints all retained events. Writes may drop the oldest ones between two requests, so each further 410
  // skips more of those that are about to go.
  void listHistory() {
    for (std::uint64_t margin = 0;;) {
      const http::ClientAnswer answer = reader_.get(target(wish_.types));
      if (answer.status == 410) {
        printOlderUpTo(oldestIn(answer) - 1 + margin);
        margin = 2 * margin + 1;
      } else if (printPage(answer)) {
        margin = 0;
      } else {
        return sayWhereHistoryBegins();
      }
    }
  }

  // Passes the events up to `last`, and prints those of them that are retained longer than the others.
  void printOlderUpTo(std::uint64_t last) {
    const auto history = bounds().object("history");
    const std::string types = history ? olderTypesIn(*history, wish_.types) : "";
    while (!types.empty() && since_ < last) {
      const http::ClientAnswer answer = reader_.get(target(types));
      if (answer.status == 410)
        since_ = oldestIn(answer) - 1;
      else if (!printPage(answer, last))
        break;
    }
    since_ = last;
  }

  // It goes to standard error, and comes last, where a long list leaves it visible.
  void sayWhereHistoryBegins() const {
    const JsonBody now = bounds();
    const std::uint64_t oldest = now.requiredNumber("oldest_seq");
    const auto history = now.object("history");
    if ((history ? history->requiredNumber("seq") : oldest) == 1) return;  // Nothing was ever dropped.
    if (!history) return say("the history begins with event " + std::to_string(oldest), Tone::Faint);
    const bool hasOlder = !olderTypesIn(*history, wish_.types).empty();
    std::string text = "the history begins with " + placeOf(*history, hasOlder ? "older_" : "");
    if (hasOlder && history->requiredNumber("older_seq") < oldest)
      text += "; before " + placeOf(*history) + ", it has only the events of nodes, rebalances and operators";
    say(text, Tone::Faint);
  }

  std::string placeOf(const JsonBody& history, const std::string& prefix = "") const {
    const std::string stamp = cell(history, (prefix + "timestamp").c_str());
    const auto time = session_.forPeople() ? timeOf(stamp) : std::nullopt;
    return "event " + cell(history, (prefix + "seq").c_str()) + " at " +
           (time ? clockTimeOf(*time, std::chrono::system_clock::now()) : stamp);
  }

  // Prints the events up to `limit`. Returns false if the response has not advanced the position.
  bool printPage(const http::ClientAnswer& answer, std::uint64_t limit = UINT64_MAX) {
    // In the order of the fields, which is the order that people know from the documentation.
    const JsonBody page = answerIn(checked(answer), JsonBody::Names::InOrder);
    for (const JsonBody& event : listIn(page, "events"))
      if (event.requiredNumber("seq") <= limit) print(event);
    const std::uint64_t last = page.requiredNumber("last_seq");
    return std::exchange(since_, last) != last;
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
    const std::uint64_t oldest = oldestIn(answer);
    say("the events from " + std::to_string(since_ + 1) + " to " + std::to_string(oldest - 1) +
        " are no longer retained");
    since_ = oldest - 1;
    return true;
  }

  const Session& session_;
  Reader reader_;
  const Wish wish_;
  std::uint64_t since_ = 0;  // The events up to this one have been printed or passed.
};

}  // namespace

// Follows until it is killed or cannot go on; a node that does not answer for a while is asked again.
void events(const Session& session, const Arguments& arguments) {
  Follower(session, wishOf(arguments)).run();
}

}  // namespace clusterkit::cli
