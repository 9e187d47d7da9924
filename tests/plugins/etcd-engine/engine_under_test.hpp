// An engine whose calls wait for their responses.
#pragma once

#include <gmock/gmock.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "contract/support/fake_host.hpp"
#include "etcd/reloadable_engine.hpp"
#include "support/etcd_servers.hpp"
#include "support/eventually.hpp"

namespace clusterkit::etcd {

using namespace std::chrono_literals;
using test::EtcdServers;
using testing::HasSubstr;

inline std::vector<std::string> addressesOf(const EtcdServers& servers) {
  std::vector<std::string> all;
  for (std::size_t number = 1; number <= servers.size(); ++number) all.push_back(servers.address(number));
  return all;
}

// Returns settings with a long timeout, so that no request times out on a busy machine.
inline v3::Settings withLongTimeout() {
  v3::Settings settings;
  settings.timeout = 20s;
  return settings;
}

class EngineUnderTest {
 public:
  explicit EngineUnderTest(const std::vector<std::string>& endpoints,
                           const v3::Settings& settings = withLongTimeout())
      : engine_(std::make_unique<v3::ReloadableEngine>(Host(host.table()),
                                                       v3::withEndpoints(settings, endpoints))) {
    engine_->start();
  }
  explicit EngineUnderTest(const EtcdServers& servers, const v3::Settings& settings = withLongTimeout())
      : EngineUnderTest(addressesOf(servers), settings) {}
  ~EngineUnderTest() { engine_->stop(); }

  v3::ReloadableEngine* operator->() { return engine_.get(); }

  Response read(std::vector<KeyRange> ranges) { return await(&Engine::read, std::move(ranges)); }
  Response get(const std::string& key) { return read({{key, ""}}); }
  Response write(Transaction transaction) { return await(&Engine::write, std::move(transaction)); }
  Response put(const std::string& key, const std::string& value, LeaseId lease = 0) {
    return write({{}, {{key, value, lease}}, {}});
  }
  Response grant(std::chrono::seconds ttl) { return await(&Engine::grant, ttl); }
  Response renew(LeaseId lease) { return await(&Engine::renew, lease); }
  Response revoke(LeaseId lease) { return await(&Engine::revoke, lease); }

  // Starts a watch, and returns when it is established.
  void watch(const KeyRange& range) {
    engine_->watch(range, [this](const std::vector<Change>& changes) {
      watches += changes.empty() ? 1 : 0;
      for (const Change& change : changes)
        seen.push_back(change.key + "=" + change.value.value_or("(deleted)"));
    });
    EXPECT_TRUE(until([this] { return watches > 0; }));
  }

  bool until(const std::function<bool()>& condition) { return host.runUntil(condition, 60s); }
  bool writesAgain(const std::string& key) {
    return test::eventually([&] { return put(key, "again").outcome == Outcome::Done; });
  }

  contract::FakeHost host;
  int watches = 0;
  std::vector<std::string> seen;

 private:
  template <class Argument>
  Response await(void (Engine::*call)(Argument, Engine::Callback), Argument argument) {
    std::optional<Response> response;
    (static_cast<Engine&>(*engine_).*call)(std::move(argument),
                                           [&](Response got) { response = std::move(got); });
    EXPECT_FALSE(response) << "the callback ran inside of the call";
    if (!host.runUntil([&] { return response.has_value(); }, 120s) || !response)
      throw std::runtime_error("the engine has not responded");
    return *response;
  }

  std::unique_ptr<v3::ReloadableEngine> engine_;
};

}  // namespace clusterkit::etcd
