#include "consul/wire/transaction.hpp"

#include <list>
#include <set>

#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

class ConsulTransactions : public ConsulTest {
 protected:
  static std::string op(const std::string& fields) { return R"({"KV":{)" + fields + "}}"; }
  RawResponse run(const std::vector<std::string>& operations) const {
    std::string body;
    for (const std::string& one : operations) body += (body.empty() ? "[" : ",") + one;
    return put("txn", body + "]");
  }
};

TEST_F(ConsulTransactions, VaultWritesReadsAndDeletes) {
  EXPECT_THAT(
      run({op(R"("Verb":"set","Key":"a","Value":"MQ==")"), op(R"("Verb":"set","Key":"b","Value":"Mg==")")})
          .body,
      HasSubstr(R"({"Results":[{"KV":{"Key":"a","Value":null,)"));
  const std::string read = run({op(R"("Verb":"get","Key":"a")")}).body;
  EXPECT_THAT(read, HasSubstr(R"("Value":"MQ==")"));
  EXPECT_THAT(read, HasSubstr(R"("Errors":null})"));
  EXPECT_THAT(run({op(R"("Verb":"delete","Key":"a")"), op(R"("Verb":"get","Key":"b")")}).body,
              HasSubstr(R"("Value":"Mg==")"));
  EXPECT_EQ(bodyOf("kv/?keys"), R"(["b"])");
}

TEST_F(ConsulTransactions, NullIsAnEmptyListAsGoWritesIt) {
  EXPECT_EQ(put("txn", "null\n").status, 200);
  EXPECT_EQ(put("txn", "[]").status, 200);
}

TEST_F(ConsulTransactions, OneThatFailsChangesNothingAndSaysWhere) {
  const RawResponse response = run({op(R"("Verb":"set","Key":"a","Value":"MQ==")"),
                                    op(R"("Verb":"cas","Key":"b","Value":"MQ==","Index":7)")});
  EXPECT_EQ(response.status, 409);
  EXPECT_THAT(response.body, StartsWith(R"({"Results":null,"Errors":[{"OpIndex":1,"What":")"));
  EXPECT_EQ(bodyOf("kv/?keys"), "[]");
  EXPECT_EQ(run({op(R"("Verb":"get","Key":"gone")")}).status, 409);
}

TEST_F(ConsulTransactions, NamesTheLockThatItDidNotGet) {
  put("kv/a?acquire=" + newSession(), "ann");
  const std::string wish = R"("Verb":"lock","Session":")" + newSession() + R"(","Key":)";
  EXPECT_THAT(
      run({op(R"("Verb":"set","Key":"b")"), op(wish + R"("a")"), op(R"("Verb":"set","Key":"c")")}).body,
      HasSubstr("\"OpIndex\":1"));
}

TEST_F(ConsulTransactions, ReadsWhatItHasJustWritten) {
  EXPECT_THAT(run({op(R"("Verb":"set","Key":"a","Value":"MQ==")"), op(R"("Verb":"get","Key":"a")"),
                   op(R"("Verb":"get-tree","Key":"")")})
                  .body,
              HasSubstr(R"("Value":"MQ==")"));
}

TEST_F(ConsulTransactions, WhatIsNoTransactionIsRefused) {
  EXPECT_EQ(put("txn", "{}").status, 400);
  EXPECT_EQ(run(std::vector(129, op(R"("Verb":"set","Key":"a")"))).status, 413);
  const auto huge = run(std::vector<std::string>(20'000, "{}"));
  EXPECT_EQ(huge.status, 413);
  EXPECT_THAT(huge.body, testing::HasSubstr("too many operations: the JSON has more than 16384 values"));
  EXPECT_EQ(run({op(R"("Verb":"paint","Key":"a")")}).body, "unknown KV verb \"paint\"");
  EXPECT_EQ(run({op(R"("Verb":"set","Key":"a","Value":"???")")}).status, 400);
  EXPECT_EQ(run({R"({"Node":{}})"}).status, 400);
}

TEST_F(ConsulTransactions, EachOperationSeesOnlyThoseBeforeIt) {
  const std::string read = op(R"("Verb":"get","Key":"q/a")"), remove = op(R"("Verb":"delete","Key":"q/a")");
  put("kv/q/a", "1");
  EXPECT_EQ(fieldIn(run({read, op(R"("Verb":"set","Key":"q/a","Value":"Mg==")")}).body, "Value"), "MQ==");
  EXPECT_THAT(run({remove, read}).body, HasSubstr(R"("OpIndex":1)"));
  EXPECT_EQ(fieldIn(run({read, remove}).body, "Value"), "Mg==");
  EXPECT_EQ(get("kv/q/a").status, 404);
}

TEST_F(ConsulTransactions, TakesAWholeTreeAway) {
  const std::string read = op(R"("Verb":"get-tree","Key":"q/")");
  put("kv/q/a", "1");
  const std::string taken = run({read, op(R"("Verb":"delete-tree","Key":"q")"), read}).body;
  EXPECT_EQ(fieldIn(taken, "Value"), "MQ==");
  EXPECT_EQ(taken.find("q/a"), taken.rfind("q/a")) << "the second read finds nothing";
  EXPECT_EQ(bodyOf("kv/?keys"), "[]");
}

TEST_F(ConsulTransactions, GivesTheIndexOfItsOwnWrite) {
  const std::string written = run({op(R"("Verb":"set","Key":"a")")}).body;
  const std::string index = get("kv/a").header("X-Consul-Index");
  EXPECT_THAT(written, HasSubstr("\"CreateIndex\":" + index + ",\"ModifyIndex\":" + index + "}"));
}

TEST_F(ConsulTransactions, ClientsThatSwapAtOnceEachGetAnotherValue) {
  put("kv/baton", "1");
  cluster_.holdBack();
  std::set<std::string> unseen = {"MQ=="};
  std::list<RawClient> clients;
  for (const std::string value : {"Mg==", "Mw==", "NA==", "NQ=="}) {
    unseen.insert(value);
    const std::string write = op(R"("Verb":"set","Key":"baton","Value":")" + value + '"');
    clients.emplace_back(server_.port())
        .send(textOf("PUT", "txn", "[" + op(R"("Verb":"get","Key":"baton")") + "," + write + "]"));
  }
  EXPECT_EQ(bodyOf("kv/baton?raw&stale"), "1");
  cluster_.release();
  for (RawClient& client : clients)
    EXPECT_EQ(unseen.erase(fieldIn(client.receive().value().body, "Value")), 1u);
  EXPECT_THAT(unseen, testing::ElementsAre(fieldIn(bodyOf("kv/baton"), "Value")));
}

TEST_F(ConsulTransactions, OneThatReadsTooMuchIsRefusedBeforeItWrites) {
  for (const char* key : {"kv/big/1", "kv/big/2"}) put(key, std::string(400'000, 'x'));
  std::vector<std::string> operations(100, op(R"("Verb":"get-tree","Key":"big/")"));
  operations.front() = op(R"("Verb":"set","Key":"a")");
  EXPECT_EQ(run(operations).body, "a transaction may read 64 MiB, this one reads more");
  EXPECT_EQ(get("kv/a").status, 404);
}

TEST_F(ConsulTransactions, OneThatWalksTooManyKeysIsRefused) {
  for (int i = 0; i < 100; ++i) put("kv/t/" + std::to_string(i));
  std::vector<std::string> operations(101, op(R"("Verb":"get-tree","Key":"t/")"));
  operations.front() = op(R"("Verb":"delete-tree","Key":"t/")");
  EXPECT_THAT(run(operations).body, HasSubstr("may have 10000 keys together"));
  operations.pop_back();
  EXPECT_EQ(run(operations).status, 200);
}

TEST_F(ConsulTransactions, ItsCommandFailsWhenWhatItHasReadHasChanged) {
  for (const std::string read : {R"("Verb":"get-or-empty","Key":"t/a")", R"("Verb":"get-tree","Key":"t/")"}) {
    const auto operations = parseOperations("[" + op(R"("Verb":"set","Key":"t/b")") + "," + op(read) + "]");
    const TransactionPlan plan = std::get<TransactionPlan>(planTransaction(operations, *cluster_.state()));
    put("kv/t/a", "before " + read);
    EXPECT_EQ(cluster_.apply(plan.command).code, OutcomeCode::VersionConflict) << read;
  }
}

}  // namespace
}  // namespace clusterkit::consul
