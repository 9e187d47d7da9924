// A write that changes nothing leaves the index of its key, so that watchers do not load it again.
#include "consul/wire/transaction.hpp"
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

class ConsulSameValue : public ConsulTest {
 protected:
  std::string indexOfKey() const { return "\"ModifyIndex\":" + get("kv/a").header("X-Consul-Index") + "}"; }
  const std::string kWriteOne = R"([{"KV":{"Verb":"set","Key":"a","Value":"MQ=="}}])";
};

TEST_F(ConsulSameValue, WakesNoWatcherOfTheKeyOrOfItsTree) {
  put("kv/a", "1");
  const std::string entry = bodyOf("kv/a"), index = get("kv/a").header("X-Consul-Index");
  RawClient watcher(server_.port());
  watcher.send(textOf("GET", "kv/?recurse&wait=60s&index=" + index));
  EXPECT_EQ(put("kv/a", "1").body, "true");
  EXPECT_EQ(put("kv/a?cas=" + index, "1").body, "true");
  EXPECT_THAT(put("txn", kWriteOne).body, HasSubstr(indexOfKey()));
  EXPECT_EQ(bodyOf("kv/a"), entry);
  EXPECT_EQ(get("kv/?keys").header("X-Consul-Index"), index);
  put("kv/a?flags=7", "1");
  EXPECT_THAT(watcher.receive().value().body, HasSubstr(R"("Flags":7)"));
}

TEST_F(ConsulSameValue, GetsANewIndexWithAnotherHolder) {
  const std::string session = newSession();
  put("kv/a", "1");
  const std::string free = indexOfKey();
  put("kv/a?acquire=" + session, "1");
  const std::string held = indexOfKey();
  EXPECT_NE(held, free);
  EXPECT_EQ(put("kv/a?acquire=" + session, "1").body, "true");
  EXPECT_EQ(indexOfKey(), held);
  put("kv/a?release=" + session, "1");
  EXPECT_NE(indexOfKey(), held);
}

TEST_F(ConsulSameValue, ATransactionGivesTheTrueIndexAlthoughAnotherWriteCameBetween) {
  for (const auto& [before, between] : {std::pair("1", "2"), std::pair("2", "1")}) {
    put("kv/a", before);
    const TransactionPlan plan =
        std::get<TransactionPlan>(planTransaction(parseOperations(kWriteOne), *cluster_.state()));
    put("kv/a", between);
    const LogIndex applied = cluster_.apply(plan.command).index;
    EXPECT_THAT(resultsJson(plan, applied, *cluster_.state()), HasSubstr(indexOfKey())) << before;
  }
}

}  // namespace
}  // namespace clusterkit::consul
