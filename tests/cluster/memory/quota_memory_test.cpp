// Records take at most twice the memory that their quota counts. The test uses the daemon's allocator, and
// lengths just above its size classes, where it wastes most.
#include <jemalloc/jemalloc.h>

#include <functional>

#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/snapshot.hpp"
#include "cluster/quota/quota_fixture.hpp"
#include "controller/leases/value_deadlines.hpp"
#include "services/checks/check_schedule.hpp"

namespace clusterkit {
namespace {

using Sizes = std::initializer_list<std::size_t>;

std::uint64_t allocatorCounter(const char* name) {
  std::uint64_t value = 0;
  std::size_t size = sizeof value;
  EXPECT_EQ(mallctl(name, &value, &size, nullptr, 0), 0) << name;
  return value;
}

std::string nameOfLength(std::size_t number, std::size_t length) {
  std::string name = std::to_string(number);
  name.resize(std::max(length, name.size()), 'x');
  return name;
}

std::uint64_t usageOfAllQuotas(const ClusterState& state) {
  std::uint64_t used = state.valueBytes();
  for (const Quota& quota : allQuotas(state)) used += quota.used;
  return used;
}

// Returns the bytes that `state` alone holds, with the deadlines of its keys and the schedule of its checks.
// The histories are left out, because they have limits of their own.
std::uint64_t bytesHeldBy(ClusterState state) {
  state.events = EventWindow();
  state.consulIndex = ConsulIndex();
  std::uint64_t freedBefore = 0;
  {
    const ClusterState held = std::move(state);
    ValueDeadlines deadlines;
    deadlines.onState(held, {}, {});
    CheckSchedule schedule;
    for (const auto& entry : held.services)
      for (const ServiceCheck& check : entry.value->checks) {
        schedule.put({entry.value->spec.id, {entry.value, &check.spec}, check.status}, {}, 0);
        schedule.report(check.spec.id, {check.status, std::string(kMaxCheckOutput, 'o')}, {});
      }
    freedBefore = allocatorCounter("thread.deallocated");
  }
  return allocatorCounter("thread.deallocated") - freedBefore;
}

class QuotaMemory : public QuotaFixture {
 protected:
  ClusterState takeState() { return std::move(builder_).takeState(); }

  // Measures the records both as apply leaves them, and as a snapshot restores them.
  void expectWithinTwice(const std::string& shape, const std::function<CommandBody(std::size_t)>& make) {
    foundSmall(kNewestLevel, {});
    const std::uint64_t empty = bytesHeldBy(takeState());
    foundSmall(kNewestLevel, {});
    const std::uint64_t usedBefore = usageOfAllQuotas(state());
    for (std::size_t n = 0; usageOfAllQuotas(state()) - usedBefore < 50'000; ++n) {
      Command sent;
      sent.body = make(n);
      const Outcome outcome = run(std::get<Command>(decodeCommand(encodeCommand(sent))).body);
      ASSERT_TRUE(outcome.applied()) << shape << ": " << outcome.message;
    }
    events_.clear();
    const auto counted = static_cast<double>(usageOfAllQuotas(state()) - usedBefore);
    auto restored = readSnapshot(writeSnapshot(state()));
    for (const std::uint64_t held :
         {bytesHeldBy(takeState()), bytesHeldBy(std::get<ClusterState>(std::move(restored)))}) {
      const double factor = static_cast<double>(held - empty) / counted;
      EXPECT_LE(factor, 2) << shape;
      EXPECT_GT(factor, 0.2) << shape << " was not measured";
    }
  }

  static std::string label(const char* what, std::size_t first, std::size_t second) {
    return std::string(what) + " " + std::to_string(first) + ", " + std::to_string(second);
  }
};

TEST_F(QuotaMemory, KeysAndLocksTakeAtMostTwiceTheirQuota) {
  for (const std::size_t key : Sizes{1, 16, 256})
    for (const std::size_t size : Sizes{0, 16, 16'384}) {
      const std::string value(size, 'v');
      expectWithinTwice(label("key and value of", key, size), [&](std::size_t n) {
        return SetValue{nameOfLength(n, key), value, {}};
      });
      expectWithinTwice(label("with a TTL", key, size), [&](std::size_t n) {
        return SetValue{nameOfLength(n, key), value, {}, {}, 1h};
      });
      expectWithinTwice(label("of Consul", key, size), [&](std::size_t n) {
        return ChangeConsulValues{{{ConsulChange::Kind::Set, nameOfLength(n, key), value}}};
      });
      std::string holder;
      expectWithinTwice(label("locked", key, size), [&](std::size_t n) {
        if (n == 0) holder = session();
        return AcquireLock{nameOfLength(n, key), value, holder};
      });
    }
}

TEST_F(QuotaMemory, ServicesTakeAtMostTwiceTheirQuota) {
  for (const std::size_t length : Sizes{1, 16, 128})
    for (const std::size_t count : Sizes{0, 1, 3, 17}) {
      const auto bare = [length](std::size_t n) {
        ServiceRecord service;
        service.node = "node-1";
        service.spec.service = service.spec.id = nameOfLength(n, length);
        return service;
      };
      expectWithinTwice(label("length and number of tags", length, 3 * count), [&](std::size_t n) {
        ServiceRecord service = bare(n);
        service.spec.tags.assign(3 * count, std::string(length, 't'));
        for (std::size_t i = 0; i < count; ++i)
          service.spec.meta[nameOfLength(i, length)].resize(length, 'm');
        return RegisterService{service};
      });
      for (const std::size_t idLength : Sizes{1, 16, 128, 192})
        expectWithinTwice(
            label("length and number of checks", length, count) + ", id " + std::to_string(idLength),
            [&](std::size_t n) {
              ServiceRecord service = bare(n);
              for (std::size_t i = 0; i < count; ++i) {
                ServiceCheck& check =
                    service.checks.emplace_back(ttlCheck(nameOfLength(n * count + i, idLength)));
                check.spec.notes.resize(idLength == 192 ? 1024 : 0, 'n');
                check.spec.interval = check.spec.deregisterAfter = 1h;
                check.output.resize(256, 'o');
              }
              return RegisterService{service};
            });
    }
}

TEST_F(QuotaMemory, SessionsTokensAndQueriesTakeAtMostTwiceTheirQuotas) {
  for (const std::size_t length : Sizes{1, 16, 32})
    for (const std::size_t count : Sizes{1, 17, 65}) {
      expectWithinTwice(label("session", length, count), [&](std::size_t n) {
        SessionSpec spec{nameOfLength(n, length), "node-1"};
        ServiceRecord service = serviceOf("node-1", "web");
        service.checks.clear();
        for (std::size_t i = 0; i < std::min(count, kMaxSessionChecks); ++i) {
          spec.checks.push_back(nameOfLength(i, length));
          service.checks.emplace_back(ttlCheck(spec.checks.back())).status = CheckStatus::Passing;
        }
        if (n == 0) must(RegisterService{service});
        return CreateSession{spec};
      });
      expectWithinTwice(label("token", length, count), [&](std::size_t n) {
        const AccessRule rule{AccessArea::Values, AccessRight::Read, std::string(length, 'p')};
        return CreateToken{nameOfLength(n, length), std::string(kSecretHashBytes, 'h'),
                           std::vector(count, rule)};
      });
      expectWithinTwice(label("query", length, count), [&](std::size_t n) {
        PreparedQuery query{sessionId({}, LogIndex(n + 1)), nameOfLength(n, length)};
        query.service = "web";
        query.tags.assign(count, std::string(length, 't'));
        return SetQuery{query};
      });
    }
}

TEST_F(QuotaMemory, ReplacingTagsByChecksDoesNotExceedTheQuota) {
  foundSmall();
  std::size_t count = 0;
  while (run(RegisterService{serviceOf("node-1", std::to_string(count), 20)}).applied()) ++count;
  for (std::size_t n = 0; n < count; ++n) {
    ServiceRecord service = serviceOf("node-1", std::to_string(n));
    for (int i = 0; i < 25; ++i)
      service.checks.push_back(ttlCheck(service.spec.id + ":" + std::to_string(i)));
    run(RegisterService{service});
  }
  EXPECT_LE(serviceQuota(state()).used, kMebibyte);
}

TEST_F(QuotaMemory, AnUpgradeChargesOnlyChecksBeyondOnePerService) {
  for (const std::size_t further : Sizes{0, 2}) {
    foundSmall(2);
    ServiceRecord service = serviceOf("node-1", "web");
    for (std::size_t i = 0; i < further; ++i) service.checks.push_back(ttlCheck(std::to_string(i)));
    must(RegisterService{service});
    const std::uint64_t before = serviceQuota(state()).used;
    EXPECT_EQ(before, state().services.weight());
    must(RaiseLevel{3});
    EXPECT_LE(serviceQuota(state()).used, before + further * 768);
  }
}

}  // namespace
}  // namespace clusterkit
