#include "load/discovery.hpp"

#include <algorithm>
#include <cstdio>
#include <functional>
#include <future>
#include <optional>
#include <thread>

#include "load/closed_loop.hpp"
#include "load/figures.hpp"
#include "load/machine.hpp"
#include "support/http.hpp"

namespace clusterkit::bench {
namespace {

using Clock = Round::Clock;
using std::chrono::milliseconds;

constexpr std::size_t kInstances = 1000, kHosts = 100, kWatchers = 1000;
constexpr std::size_t kListClients = 16;  // with more, Consul may answer none within a round

struct Coding {
  const char* name;
  MakeWire wire;
  std::size_t leastBytes;  // of a list
};
constexpr Coding kCodings[] = {{"plain", consulWire, 300 * kInstances},
                               {"gzip", consulGzipWire, 3 * kInstances}};

// Asked for each round: under this load Consul may elect another one.
struct Leader {
  explicit Leader(const Catalog& catalog)
      : name(catalog.name), port(catalog.leaderPort()), pids(catalog.pids) {}
  std::string name;
  std::uint16_t port;
  std::vector<pid_t> pids;
};

test::HttpAnswer send(const Leader& leader, const test::HttpRequest& request) {
  test::HttpAnswer response = test::http(leader.port, request, kMaxWatch);
  if (response.status != 200)
    throw WireError(leader.name + " answered " + request.target + " with " + std::to_string(response.status) +
                    ": " + response.body);
  return response;
}

// Each instance has a check. Another `version` is a change.
void registerInstance(const Leader& leader, std::size_t number, std::size_t version) {
  const std::string host = std::to_string(number % kHosts + 1), id = "web-" + std::to_string(number);
  send(leader,
       {"PUT", "/v1/catalog/register",
        R"({"Node":"host-)" + host + R"(","Address":"10.0.0.)" + host +
            R"(","Service":{"Service":"web","ID":")" + id + R"(","Port":)" + std::to_string(20000 + number) +
            R"(,"Tags":["eu","v)" + std::to_string(version) + R"("]},"Check":{"CheckID":"up-)" + id +
            R"(","Name":"up","Status":"passing","ServiceID":")" + id + R"("}})"});
}

// An empty list has the index of the whole one, and needs no chunks.
std::string indexOf(const Leader& leader) {
  return send(leader, {.target = std::string(kListTarget) + "?node-meta=no:node"})
      .headers.at("x-consul-index");
}

// No server says when it has read all requests, or has finished those of clients that have left.
void awaitIdle(const Leader& leader) {
  for (const auto end = Clock::now() + kMaxWatch; Clock::now() < end;) {
    const double before = cpuSeconds(leader.pids);
    std::this_thread::sleep_for(milliseconds(500));
    if (cpuSeconds(leader.pids) - before < 0.05) return;
  }
  throw WireError(leader.name + " does not come to rest");
}

double millisSince(Clock::time_point from) {
  return std::chrono::duration<double, std::milli>(Clock::now() - from).count();
}

// Another client reads a key repeatedly until `done` is ready. After an error, it keeps waiting for the
// value.
double longestOtherRequest(const Leader& leader, const std::future<void>& done) {
  double longest = 0;
  std::optional<Clock::time_point> asked;
  do {
    const Clock::time_point since = asked.value_or(Clock::now());
    const bool read = test::httpGet(leader.port, "/v1/kv/other?consistent", kMaxWatch).status == 200;
    longest = std::max(longest, millisSince(since));
    asked = read ? std::nullopt : std::optional(since);
  } while (done.wait_for(milliseconds(1)) == std::future_status::timeout);
  return longest;
}

struct Figure {
  const char* name;
  int decimals;
};
using Figures = std::vector<double>;  // of one round

Figures listRound(const Leader& leader, const Coding& coding, milliseconds measured) {
  const Load load{Work::list, kListClients, 1, coding.leastBytes, milliseconds(300), measured};
  const Measured result = drive({leader.port}, coding.wire, load);
  awaitIdle(leader);
  return {result.perSecond, result.p99Ms};
}

Figures watchRound(const Leader& leader, const Coding& coding, std::size_t version) {
  const Load load{Work::watch, kWatchers, 1, coding.leastBytes, {}, {}};
  const std::string index = indexOf(leader);
  std::future<double> other;
  std::future<void> change;
  std::promise<void> done;  // ends before `other`, so an exception stops that client, too
  Clock::time_point changed;
  double cpuBefore = 0;
  const Clock::time_point answered = askOnce(leader.port, coding.wire, load, {Work::watch, index, {}}, [&] {
    awaitIdle(leader);
    cpuBefore = cpuSeconds(leader.pids);
    other = std::async(std::launch::async, longestOtherRequest, leader, done.get_future());
    changed = Clock::now();
    change = std::async(std::launch::async, registerInstance, leader, 0, version);
  });
  done.set_value();
  change.get();
  return {std::chrono::duration<double, std::milli>(answered - changed).count(), other.get(),
          (cpuSeconds(leader.pids) - cpuBefore) * 1000};
}

using Measure = std::function<Figures(const Leader&)>;

// Empty for a round that has failed.
Figures attempt(const Catalog& catalog, const Measure& measure) {
  try {
    return measure(Leader(catalog));
  } catch (const WireError& error) {
    std::printf("  %s, A ROUND HAS FAILED and does not count: %s\n", catalog.name.c_str(), error.what());
    awaitIdle(Leader(catalog));
    return {};
  }
}

// The catalogs take turns to go first. The ratio is that of the first figure.
void compare(const std::vector<Catalog>& catalogs, std::size_t rounds, const std::vector<Figure>& figures,
             const Measure& measure) {
  std::vector<std::vector<Figures>> results(catalogs.size());
  for (std::size_t round = 0; round < rounds; ++round)
    for (std::size_t turn = 0; turn < catalogs.size(); ++turn) {
      const std::size_t who = (round + turn) % catalogs.size();
      results[who].push_back(attempt(catalogs[who], measure));
    }
  for (std::size_t who = 0; who < catalogs.size(); ++who) {
    for (std::size_t figure = 0; figure < figures.size(); ++figure) {
      std::vector<double> values;
      for (const Figures& round : results[who])
        if (!round.empty()) values.push_back(round[figure]);
      printSpread(catalogs[who].name + ", " + figures[figure].name, values, figures[figure].decimals);
    }
    std::vector<double> ratios;
    for (std::size_t round = 0; who > 0 && round < rounds; ++round) {
      const Figures &ours = results[0][round], &theirs = results[who][round];
      if (!ours.empty() && !theirs.empty()) ratios.push_back(ours[0] / theirs[0]);
    }
    printSpread(std::string("ratio, ") + figures[0].name, ratios, 3);
  }
}

}  // namespace

void measureDiscovery(const std::vector<Catalog>& catalogs, const ThroughputSettings& settings) {
  for (const Catalog& catalog : catalogs) {
    const Leader leader(catalog);
    send(leader, {"PUT", "/v1/kv/other", "value"});
    for (std::size_t number = 0; number < kInstances; ++number) registerInstance(leader, number, 0);
  }
  std::size_t version = 0;
  for (const Coding& coding : kCodings) {
    if (settings.works.contains(Work::list)) {
      std::printf("list of %zu instances, %s, %zu clients\n", kInstances, coding.name, kListClients);
      compare(catalogs, settings.rounds, {{"a second", 0}, {"99 % ms", 2}},
              [&](const Leader& leader) { return listRound(leader, coding, settings.measured); });
    }
    if (settings.works.contains(Work::watch)) {
      std::printf("%zu watchers of %zu instances, %s\n", kWatchers, kInstances, coding.name);
      compare(catalogs, settings.rounds,
              {{"ms until all have it", 0}, {"longest other request ms", 1}, {"ms of the cores", 0}},
              [&](const Leader& leader) { return watchRound(leader, coding, ++version); });
    }
  }
}

}  // namespace clusterkit::bench
