// `clusterkit events`: what has happened in the cluster, one line for each event, and with --follow also what
// happens next.
#include <chrono>
#include <iostream>
#include <optional>
#include <set>
#include <thread>
#include <utility>

#include "base/json_text.hpp"
#include "cli/common/answers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

using namespace std::chrono_literals;

constexpr auto kPause = 1s;           // before a node that did not answer is asked again
constexpr const char* kWait = "10s";  // of one long poll: shorter than the client's patience

struct Wish {
  bool follow = false;
  std::optional<std::uint64_t> since;
  std::string types;
};

Wish wishOf(const Arguments& arguments) {
  if (arguments.inOrder().size() > 3) arguments.refuse();
  Wish wish;
  wish.follow = arguments.has("--follow");
  for (const std::string& word : arguments.words()) {
    if (const auto number = http::parseDecimal(word))
      wish.since = number;
    else if (word.starts_with("-"))
      throw UsageError("events '" + word + "': allowed are --follow, a number, and types of events");
    else
      wish.types = word;
  }
  return wish;
}

// One event for people: number, time, type, then its fields as name=value.
std::string eventText(const JsonBody& event) {
  std::string out = cell(event, "seq") + " " + cell(event, "timestamp") + " " + cell(event, "type");
  static const std::set<std::string> shown = {"seq", "timestamp", "type", "id", "index", "epoch"};
  for (const std::string& name : event.names())
    if (!shown.contains(name)) out += " " + name + "=" + event.scalar(name).value_or("null");
  return out;
}

class Follower {
 public:
  Follower(const Session& session, Wish wish) : session_(session), wish_(std::move(wish)) {}

  void run() {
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
    std::optional<http::ClientAnswer> answer;
    try {
      answer = session_.client.get(target());
    } catch (const http::ClientError& silent) {
      if (!wish_.follow) throw;
      return pause(silent.what());
    }
    if (wish_.follow && answer->status == 503) return pause("the node is not ready");
    if (wish_.follow && answer->status == 429) return pause("the node limits the requests of this machine");
    if (wish_.follow && answer->status == 410) return skipGap(*answer);
    // In the order of the fields, which is the order that people know from the documentation.
    const JsonBody page = answerIn(checked(*answer), JsonBody::Names::InOrder);
    for (const JsonBody& event : listIn(page, "events")) print(event);
    const auto last = page.requiredNumber("last_seq");
    const bool moved = last != *wish_.since;
    wish_.since = last;
    if (moved) told_ = false;
    return moved;
  }

  void print(const JsonBody& event) const {
    JsonText json;
    session_.out << (session_.output == Output::Json ? event.write(json).take() : eventText(event))
                 << std::endl;
  }

  bool skipGap(const http::ClientAnswer& answer) {
    const auto oldest = answer.number(http::kOldestSeqHeader);
    if (!oldest) throw RequestRefused("the node does not say which event is the oldest");
    std::cerr << "clusterkit: the events from " << *wish_.since + 1 << " to " << *oldest - 1
              << " are not kept any more\n";
    wish_.since = *oldest - 1;
    return true;
  }

  // Said once, however long it lasts.
  bool pause(const std::string& why) {
    if (!std::exchange(told_, true)) std::cerr << "clusterkit: " << why << "; asking again\n";
    std::this_thread::sleep_for(kPause);
    return true;
  }

  const Session& session_;
  Wish wish_;
  bool told_ = false;
};

}  // namespace

// Follows until it is killed or cannot go on; a node that does not answer for a while is asked again.
void events(const Session& session, const Arguments& arguments) {
  Follower(session, wishOf(arguments)).run();
}

}  // namespace clusterkit::cli
