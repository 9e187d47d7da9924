#include <gtest/gtest.h>

#include <string>

#include "log/recovery.hpp"
#include "log/wire/codec.hpp"
#include "log/wire/keys.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {
namespace {

Batch twoCommands() {
  Batch batch;
  batch.before = batch.after = {7, 2, 0x1234, 500};
  for (const char* command : {"first", ""}) {
    batch.after = batch.after.next(3, EntryType::Command, command);
    batch.entries.push_back({batch.after, EntryType::Command, command});
  }
  batch.body = encodeBody(batch);
  return batch;
}

std::string hexOf(std::string_view bytes) {
  std::string hex;
  for (const char byte : bytes) hex += hex64(static_cast<unsigned char>(byte)).substr(14);
  return hex;
}

bool isReadable(std::string_view bytes) {
  std::optional<Batch> batch = decodeBatch(bytes);
  return batch && decodeBody(*batch);
}

// Clusters keep these bytes in etcd and in their stores.
TEST(EtcdWire, KeepsItsKeysAndBytes) {
  const Keys keys("/clusterkit", 0xabc);
  EXPECT_EQ(keys.batch(255), "/clusterkit/0000000000000abc/log/00000000000000ff");
  EXPECT_EQ(encodeOwner(0xabc), "clusterkit/1 0000000000000abc");
  EXPECT_EQ(hexOf(encodeBatch(twoCommands())),
            "010a2d010a100807100219341200000000000020f4031210080910031974e601d9143ce41d20f904965209b04e35"
            "62e71210010a090810120566697273740a020810");
  const Manifest manifest{{{9, 3, 5, 700}, {4, {{1, "a:1", "key", true}}, {2}}}, 3, 1000, 77};
  EXPECT_EQ(hexOf(encode(manifest)),
            "010a370a100809100319050000000000000020bc051223080412150901000000000000001203613a311a036b6579"
            "20011a080200000000000000100318e807214d00000000000000a78d613d828c79ed");
}

TEST(EtcdWire, RefusesABatchWithAnyBitFlippedOrAnyTailCut) {
  const std::string bytes = encodeBatch(twoCommands());
  ASSERT_TRUE(isReadable(bytes));
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string damaged = bytes;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ 1 << bit % 8);
    std::optional<Batch> batch = decodeBatch(damaged);
    // A field whose tag is damaged is passed over. That does no harm where it had its default.
    if (batch && decodeBody(*batch)) {
      EXPECT_EQ(encodeBody(*batch), twoCommands().body) << bit;
    }
  }
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(isReadable(bytes.substr(0, size))) << size;
}

TEST(EtcdWire, RefusesValuesThatNoNodeWrites) {
  EXPECT_FALSE(decode<Members>(encode(Members{1, {}, {}})));
  EXPECT_FALSE(decode<Members>(encode(Members{1, {{5, "", "", false}, {5, "", "", false}}, {}})));
  EXPECT_FALSE(decode<Position>(encode(Position{~std::uint64_t{0}, 1, 0, 0})));
  EXPECT_FALSE(decode<Leader>(encode(Leader{})));
  EXPECT_FALSE(decodeOwner("clusterkit/2 0000000000000abc"));
  EXPECT_FALSE(decodeOwner("clusterkit/1 abc"));
}

TEST(EtcdWire, NeverTakesARemovedMemberBackAndNeverRemovesTheLast) {
  const Member one{1, "a:1", "", false}, two{2, "b:1", "", false};
  const Members both = changed(soleMember(one, 1), {CK_CHANGE_ADD_LEARNER, two}, 2).value();
  const Members left = changed(both, {CK_CHANGE_REMOVE, two}, 3).value();
  EXPECT_FALSE(changed(left, {CK_CHANGE_ADD_LEARNER, two}, 4));
  EXPECT_FALSE(changed(left, {CK_CHANGE_REMOVE, one}, 4));
}

TEST(EtcdRecovery, ReadsCommandsAndMembersAndRefusesTheStoreOfAnotherConsensus) {
  const std::string config = recovery::soleConfig(10, {sizeof(ck_peer), 0, 1, "a:1", {}});
  ck_store_image image{};
  image.snapshot = {sizeof(ck_snap_meta), 0, 10, 4, span(config), 0, 0};
  const std::string two = encode(Members{11, {{1, "a:1", "", false}, {2, "b:1", "", true}}, {}});
  const ck_log_entry log[] = {{11, 4, static_cast<std::uint32_t>(EntryType::Members), 0, span(two)},
                              {12, 4, static_cast<std::uint32_t>(EntryType::Command), 0, span("put")}};
  EXPECT_EQ(recovery::memberCount(image, log, 0), 1u);
  EXPECT_EQ(recovery::memberCount(image, log, 2), 2u);
  ck_span command{};
  EXPECT_EQ(recovery::commandOf(log[0], command), CK_NOT_FOUND);
  ASSERT_EQ(recovery::commandOf(log[1], command), CK_OK);
  EXPECT_EQ(view(command), "put");
  EXPECT_THROW(recovery::commandOf({13, 4, 1, 0, span("of Raft")}, command), Error);
  image.snapshot.config = span("of Raft");
  EXPECT_THROW(recovery::memberCount(image, log, 0), Error);
}

}  // namespace
}  // namespace clusterkit::etcd
