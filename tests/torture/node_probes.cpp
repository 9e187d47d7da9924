#include "torture/node_probes.hpp"

#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <algorithm>
#include <future>
#include <list>
#include <utility>

namespace clusterkit::test {
namespace {

constexpr std::chrono::milliseconds kRequestPause{100}, kRenewalPause{500}, kRenewalTimeout{2500};
constexpr std::size_t kLargeValueBytes = 8192;  // several full packets

Poco::JSON::Object::Ptr jsonOf(const HttpAnswer& response) {
  return Poco::JSON::Parser().parse(response.body).extract<Poco::JSON::Object::Ptr>();
}

bool isRefusal(const HttpAnswer& response) { return response.status >= 400 && response.status < 500; }

}  // namespace

NodeProbes::NodeProbes(HttpServer server, std::string name)
    : server_(std::move(server)), name_(std::move(name)) {
  const auto request = [this](const HttpRequest& what) {
    return [this, what] {
      const int status = http(server_, what, kProbeTimeout).status;
      return status == 200 || (status == 404 && what.method == "GET");
    };
  };
  const std::string key = "/v1/kv/" + name_;
  repeatConcurrently(recorded(kWriteProbe, request({"PUT", key, "small"})));
  repeat(kRenewalPause,
         recorded("large write", request({"PUT", key + "-large", std::string(kLargeValueBytes, 'x')})));
  repeatConcurrently(recorded(kReadProbe, request({"GET", key})));
  repeat(kRenewalPause, recorded("renewal of a lock", [this] { return holdLock(); }));
  repeat(kRenewalPause, recorded("renewal of a worker", [this] { return holdPartition(); }));
  repeat(kRequestPause, [this] { pollReadiness(); });
}

NodeProbes::~NodeProbes() {
  stopped_ = true;
  for (std::thread& thread : threads_) thread.join();
}

NodeHistory NodeProbes::history() const {
  const std::lock_guard lock(mutex_);
  return history_;
}

bool NodeProbes::healthySince(Moment moment) const {
  const std::lock_guard lock(mutex_);
  const auto isRecent = [moment](const std::vector<Moment>& times) {
    return !times.empty() && times.back() > moment;
  };
  return isRecent(history_.ready) &&
         std::ranges::all_of(history_.served, [&](const auto& kind) { return isRecent(kind.second); });
}

void NodeProbes::repeat(std::chrono::milliseconds pause, std::function<void()> step) {
  threads_.emplace_back([this, pause, step = std::move(step)] {
    for (; !stopped_; std::this_thread::sleep_for(pause)) step();
  });
}

// A node with a slow disk serves only the requests that arrive shortly before a sync. A client that waits for
// each timeout can miss all of those moments, and would report a node as wrongly ready that serves others.
void NodeProbes::repeatConcurrently(std::function<void()> step) {
  threads_.emplace_back([this, step = std::move(step)] {
    for (std::list<std::future<void>> running; !stopped_; std::this_thread::sleep_for(kRequestPause)) {
      running.remove_if(
          [](const auto& one) { return one.wait_for(std::chrono::seconds(0)) == std::future_status::ready; });
      running.push_back(std::async(std::launch::async, [&step]() noexcept { step(); }));
    }
  });
}

std::function<void()> NodeProbes::recorded(const std::string& kind, std::function<bool()> succeeds) {
  {
    const std::lock_guard lock(mutex_);
    history_.served.try_emplace(kind);
  }
  return [this, kind, succeeds = std::move(succeeds)] {
    if (!succeeds()) return;
    const std::lock_guard lock(mutex_);
    history_.served[kind].push_back(Moment::clock::now());
  };
}

void NodeProbes::pollReadiness() {
  const Moment sent = Moment::clock::now();
  if (httpGet(server_, "/readyz", kProbeTimeout).status != 200) return;
  const std::lock_guard lock(mutex_);
  history_.ready.push_back(sent);
}

bool NodeProbes::holdLock() {
  if (session_.empty()) {
    const HttpAnswer created = http(server_, {"POST", "/v1/sessions", R"({"ttl":"10s"})"}, kProbeTimeout);
    if (created.status / 100 != 2) return false;
    session_ = jsonOf(created)->getValue<std::string>("id");
  }
  const HttpRequest acquire{"PUT", "/v1/kv/" + name_ + "-" + session_ + "?acquire=" + session_};
  const HttpRequest renew{"POST", "/v1/sessions/" + session_ + "/renew"};
  const HttpAnswer response = http(server_, locked_ ? renew : acquire, kRenewalTimeout);
  if (response.status == 200) locked_ = true;
  if (isRefusal(response)) {
    loseLease("lock");
    session_.clear();
    locked_ = false;
  }
  return response.status == 200;
}

bool NodeProbes::holdPartition() {
  const std::string run = std::to_string(run_);
  const HttpRequest report{"POST", "/v1/groups/" + name_ + "/workers/w" + run,
                           R"({"partitions":1,"ttl":"10s","run":")" + run + "\"}"};
  const HttpAnswer response = http(server_, report, kRenewalTimeout);
  if (response.status != 200 && !isRefusal(response)) return false;
  const auto grants =
      response.status == 200 ? jsonOf(response)->getArray("grants") : Poco::JSON::Array::Ptr();
  const std::uint64_t epoch =
      grants.isNull() || grants->size() == 0 ? 0 : grants->getObject(0)->getValue<std::uint64_t>("epoch");
  if (epoch_ != 0 && epoch != epoch_) loseLease("worker");
  if (isRefusal(response)) ++run_;
  epoch_ = epoch;
  return epoch != 0;
}

void NodeProbes::loseLease(const std::string& holder) {
  const std::lock_guard lock(mutex_);
  history_.lostLeases.emplace(Moment::clock::now(), holder);
}

}  // namespace clusterkit::test
