// The public Worker in front of a node that says what the story wants.
#include <clusterkit/worker.hpp>

#include <gmock/gmock.h>

#include <atomic>
#include <cmath>
#include <list>
#include <mutex>
#include <optional>
#include <set>

#include "base/json_body.hpp"
#include "clients/cpp/client/groups/worker_requests.hpp"
#include "http/support/answering_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using test::eventually;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

// A request that may wait is held back until the story says something else.
class GrantingNode final : public http::RequestHandler {
 public:
  GrantingNode() { server_.start(); }
  ~GrantingNode() override { refuse(503, "unavailable"); }  // the server would wait for what is held
  std::string address() const { return "127.0.0.1:" + std::to_string(server_.port()); }

  void grant(const std::string& grants, int leaseMillis = 600'000) {
    const std::lock_guard guard(mutex_);
    say(http::jsonResponse(R"({"version":)" + std::to_string(++version_) + R"(,"lease_ms":)" +
                           std::to_string(leaseMillis) + R"(,"grants":[)" + grants + "]}"));
  }
  void refuse(int status, const std::string& code) {
    const std::lock_guard guard(mutex_);
    say(http::test::refusal(status, code));
  }
  void fallSilent() {
    const std::lock_guard guard(mutex_);
    response_.reset();
  }

  // "QUERY BODY" of the newest request, or "DELETE".
  std::string last() const {
    const std::lock_guard guard(mutex_);
    return last_;
  }
  bool hears(const std::string& text) const {
    return eventually([&] { return last().find(text) != std::string::npos; });
  }

  std::variant<http::BodyLimit, http::Response> admit(const http::Request&) override {
    return http::BodyLimit{1 << 20};
  }
  void handle(const http::Request& request, http::Responder& responder) override {
    const std::lock_guard guard(mutex_);
    last_ = request.method == http::Method::del ? "DELETE" : request.query + " " + request.body;
    if (last_ == "DELETE") return responder.respond(http::jsonResponse("{}"));
    const bool waits = request.query != "wait=0ms" && JsonBody(request.body).number("version") == version_;
    if (!response_ || (waits && response_->status == 200))
      held_.push_back(std::move(responder));
    else
      responder.respond(*response_);
  }
  http::Position position() const override { return {LogIndex(42), Epoch(7)}; }

 private:
  void say(const http::Response& response) {
    response_ = response;
    for (http::Responder& responder : held_) responder.respond(response);
    held_.clear();
  }

  mutable std::mutex mutex_;
  std::optional<http::Response> response_;
  std::uint64_t version_ = 0;
  std::string last_;
  std::list<http::Responder> held_;
  http::HttpServer server_{http::test::onFreePort(), {this}};  // ends first
};

class WorkerCallbacks : public testing::Test {
 protected:
  static constexpr const char* kA = R"({"partition":"a","epoch":1})";

  WorkerOptions options(Duration ttl = 10min) {
    return {.partitions = 2,
            .ttl = ttl,
            .gained = [this](const Grant& grant) { note("+" + grant.partition); },
            .lost = [this](const Grant& grant) { note("-" + grant.partition); },
            .onError = [this](const ClientError& error) { note(error.code()); }};
  }
  void note(const std::string& what) {
    const std::lock_guard guard(mutex_);
    notes_.push_back(what);
  }
  std::vector<std::string> notes() {
    const std::lock_guard guard(mutex_);
    return notes_;
  }
  bool comes(const std::string& what, int times = 1) {
    return eventually([&] { return std::ranges::count(notes(), what) >= times; });
  }
  std::string refusalAtStart(const WorkerOptions& chosen, Duration timeout = 60s) {
    try {
      const Worker worker({node_.address()}, "mail", chosen, {.timeout = timeout});
    } catch (const ClientError& error) {
      return error.code();
    }
    return "";
  }

  GrantingNode node_;
  std::mutex mutex_;
  std::vector<std::string> notes_;
};

TEST_F(WorkerCallbacks, ReleaseWhenLostHasReturnedAndHoldUpNoOtherPartition) {
  std::atomic<bool> mayEnd = false;
  WorkerOptions slow = options();
  slow.lost = [&](const Grant& grant) {
    EXPECT_FALSE(grant.held());
    EXPECT_GT(grant.heldUntil(), std::chrono::steady_clock::now());
    eventually([&] { return grant.partition != "a" || mayEnd; });
  };
  node_.grant(R"({"partition":"a","epoch":1},{"partition":"b","epoch":2})");
  Worker worker({node_.address()}, "mail", slow);
  ASSERT_TRUE(comes("+a") && comes("+b"));
  node_.grant(R"({"partition":"a","epoch":1,"release":true},{"partition":"b","epoch":2,"release":true})");
  EXPECT_TRUE(node_.hears(R"("released":[{"partition":"b","epoch":2}])"));
  mayEnd = true;
  EXPECT_TRUE(node_.hears(R"("released":[{"partition":"a","epoch":1},)"));
  worker.leave();
  EXPECT_EQ(node_.last(), "DELETE");
}

TEST_F(WorkerCallbacks, MayDoTheirWorkInGainedOnManyPartitionsAtOnce) {
  std::string grants = kA;
  for (int i = 1; i < 100; ++i) grants += R"(,{"partition":"p)" + std::to_string(i) + R"(","epoch":1})";
  std::mutex gate;
  std::unique_lock closed(gate);
  std::atomic<int> working = 0, lost = 0;
  WorkerOptions blocking = options();
  blocking.gained = [&](const Grant&) {
    ++working;
    const std::lock_guard passed(gate);
  };
  blocking.lost = [&](const Grant&) { ++lost; };
  node_.grant(grants);
  {
    const Worker worker({node_.address()}, "mail", blocking);
    EXPECT_TRUE(eventually([&] { return working == 100; }));
    EXPECT_EQ(worker.grants().size(), 100U);
    closed.unlock();
  }
  EXPECT_EQ(lost, 100);
  EXPECT_EQ(node_.last(), "DELETE");
}

TEST_F(WorkerCallbacks, ComeInPairsAndAreReportedWhenGainedThrows) {
  WorkerOptions failing = options();
  failing.gained = [this, first = true](const Grant&) mutable {
    if (std::exchange(first, false)) throw std::runtime_error("no database");
    note("+a");
  };
  node_.grant(kA);
  Worker worker({node_.address()}, "mail", failing);
  ASSERT_TRUE(comes("+a") && comes("callback_failed"));
  worker.leave();
  std::vector<std::string> calls = notes();
  std::erase(calls, "callback_failed");
  EXPECT_THAT(calls, ElementsAre("-a", "+a", "-a"));
}

TEST_F(WorkerCallbacks, MayLeave) {
  std::atomic<Worker*> self = nullptr;
  WorkerOptions leaving = options();
  leaving.gained = [&](const Grant&) { self.load()->leave(); };
  node_.grant("");
  Worker worker({node_.address()}, "mail", leaving);
  self = &worker;
  node_.grant(kA);
  EXPECT_TRUE(node_.hears("DELETE"));
}

TEST_F(WorkerCallbacks, EndTheWorkWhenNoNodeRespondsAndBeginItAgain) {
  node_.grant(kA);
  Worker worker({node_.address()}, "mail", options());
  ASSERT_TRUE(comes("+a"));
  node_.refuse(410, "worker_ended");
  ASSERT_TRUE(comes("-a") && comes("worker_ended"));

  GrantingNode brief;
  brief.grant(R"({"partition":"b","epoch":1})", 1000);
  Worker hasty({brief.address()}, "mail", options(1s));
  ASSERT_TRUE(comes("+b"));
  brief.fallSilent();
  ASSERT_TRUE(comes("-b") && comes("lease_over"));
  EXPECT_TRUE(hasty.grants().empty());
  brief.grant(R"({"partition":"b","epoch":9})", 1000);
  EXPECT_TRUE(comes("+b", 2));
}

TEST_F(WorkerCallbacks, BeginWhenAnotherNodeRespondsInPlaceOfASilentOne) {
  const GrantingNode silent;
  node_.grant(kA);
  const Worker worker({silent.address(), node_.address()}, "mail", options(1s), {.timeout = 60s});
  EXPECT_TRUE(comes("+a"));
}

TEST_F(WorkerCallbacks, NamePartitionsOnlyWhileTheGroupMayBeMissing) {
  node_.grant(kA);
  Worker worker({node_.address()}, "mail", options());
  ASSERT_TRUE(node_.hears(R"("version":1)"));
  EXPECT_THAT(node_.last(), Not(HasSubstr("partitions")));
  ASSERT_TRUE(comes("+a"));
  node_.refuse(404, "not_found");
  EXPECT_TRUE(node_.hears(R"("partitions":2)"));
  EXPECT_TRUE(comes("-a"));
}

TEST_F(WorkerCallbacks, HearOfALastingRefusalOnceAndTheStartThrowsIt) {
  node_.grant(kA);
  Worker worker({node_.address()}, "mail", options());
  for (const auto& [status, code] : {std::pair(400, "invalid_argument"), std::pair(403, "forbidden"),
                                     std::pair(409, "partitions_differ"), std::pair(409, "upgrade_needed")}) {
    node_.refuse(status, code);
    EXPECT_EQ(refusalAtStart(options()), code);
    EXPECT_TRUE(comes(code));
  }
  EXPECT_EQ(worker.grants().size(), 1U) << "the lease lasts";
  node_.refuse(409, "worker_runs");
  EXPECT_EQ(refusalAtStart(options()), "");
  node_.fallSilent();
  EXPECT_EQ(refusalAtStart(options(), 50ms), "unreachable");
  node_.grant("");
  EXPECT_EQ(std::ranges::count(notes(), "forbidden"), 1);
}

TEST_F(WorkerCallbacks, ReportLoadsOfWhatIsHeld) {
  node_.grant(kA);
  Worker worker({node_.address()}, "mail", options());
  worker.setLoad("a", 310);
  worker.setLoad("of another", 1);
  EXPECT_THROW(worker.setLoad("a", std::nan("")), ClientError);
  EXPECT_THROW(worker.setLoad("a", -1), ClientError);
  node_.grant(kA);
  EXPECT_TRUE(node_.hears(R"("load":{"a":3.100000e+02})"));
}

TEST(WorkerRequest, FitsIntoItsLimitWithTheLargestGroupAndReportsAllLoadsInTurn) {
  WorkerRequests requests("mail", {.id = "pod"}, "run");
  WorkerState::Request request;
  for (int i = 0; i < 16'384; ++i) {
    const std::string name = std::string(123, '"') + std::to_string(10'000 + i);
    request.released.push_back({name, ~0ULL});
    requests.setLoad(name, 1e18);
  }
  EXPECT_LT(requests.renewal(request).body.size(), 3U << 20);
  std::set<std::string> reported;
  for (int i = 0; i < 4; ++i)
    for (const std::string& name : JsonBody(requests.renewal({}).body).requiredObject("load").names())
      reported.insert(name);
  EXPECT_EQ(reported.size(), 16'384U);
}

}  // namespace
}  // namespace clusterkit
