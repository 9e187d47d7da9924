// The persistent map against std::map, and what only a persistent map promises.
#include "base/persistent_map.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <thread>

namespace clusterkit {
namespace {

using IntMap = PersistentMap<int>;

void put(IntMap& map, const std::string& key, int value) {
  map.set(key, value, static_cast<std::uint64_t>(value), key.size());
}

std::map<std::string, int> contentOf(const IntMap& map) {
  std::map<std::string, int> content;
  for (const auto& entry : map) content.emplace_hint(content.end(), entry.key, entry.value);
  return content;
}

std::string randomKey(std::mt19937& random) {
  const auto number = std::to_string(random() % 300);
  return random() % 4 == 0 ? number + std::string(20, 'x') : number;
}

TEST(PersistentMap, BehavesLikeAnOrderedMapUnderRandomChanges) {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    std::mt19937 random(seed);
    IntMap map(HashSeed{seed});
    std::map<std::string, int> model;
    for (int step = 0; step < 1500; ++step) {
      const std::string key = randomKey(random);
      if (random() % 3 == 0) {
        EXPECT_EQ(map.erase(key), model.erase(key) == 1);
      } else {
        const bool isNew = model.count(key) == 0;
        EXPECT_EQ(map.set(key, step, static_cast<std::uint64_t>(step), key.size()), isNew);
        model[key] = step;
      }
      const std::string probe = randomKey(random);
      const auto expected = model.find(probe);
      const int* found = map.find(probe);
      ASSERT_EQ(found != nullptr, expected != model.end());
      if (found) {
        ASSERT_EQ(*found, expected->second);
      }
      const auto bound = model.lower_bound(probe);
      const auto at = map.from(probe);
      ASSERT_EQ(static_cast<bool>(at), bound != model.end());
      if (at) {
        ASSERT_EQ(at->key, bound->first);
      }
      const auto above = model.upper_bound(probe);
      const auto after = map.after(probe);
      ASSERT_EQ(static_cast<bool>(after), above != model.end());
      if (after) {
        ASSERT_EQ(after->key, above->first);
      }
    }
    EXPECT_EQ(contentOf(map), model);
    EXPECT_EQ(map.size(), model.size());
    std::uint64_t weight = 0;
    for (const auto& [key, value] : model) weight += key.size();
    EXPECT_EQ(map.weight(), weight);
    ASSERT_FALSE(model.empty());
    EXPECT_EQ(map.first()->key, model.begin()->first);
    EXPECT_EQ(map.last()->key, model.rbegin()->first);
  }
}

TEST(PersistentMap, OldVersionsStayAsTheyWere) {
  std::mt19937 random(3);
  IntMap map(HashSeed{1});
  std::vector<std::pair<IntMap, std::map<std::string, int>>> versions;
  std::map<std::string, int> model;
  for (int step = 0; step < 200; ++step) {
    const std::string key = randomKey(random);
    if (random() % 3 == 0) {
      map.erase(key);
      model.erase(key);
    } else {
      put(map, key, step);
      model[key] = step;
    }
    versions.emplace_back(map, model);
  }
  for (const auto& [version, expected] : versions) EXPECT_EQ(contentOf(version), expected);
}

TEST(PersistentMap, HashAndShapeDependOnContentAloneNotOnHistory) {
  IntMap forwards(HashSeed{9});
  IntMap backwards(HashSeed{9});
  for (int i = 0; i < 500; ++i) put(forwards, std::to_string(i), i);
  for (int i = 999; i >= 0; --i) put(backwards, std::to_string(i), i + 1);
  for (int i = 999; i >= 500; --i) backwards.erase(std::to_string(i));
  for (int i = 0; i < 500; ++i) put(backwards, std::to_string(i), i);
  EXPECT_EQ(forwards.hash(), backwards.hash());
  EXPECT_EQ(forwards.depth(), backwards.depth());
  put(backwards, "7", 8);
  EXPECT_NE(forwards.hash(), backwards.hash());
}

TEST(PersistentMap, HashSeesKeysAndContentAndTheirPairing) {
  const auto hashOf = [](std::initializer_list<std::pair<const char*, int>> entries) {
    IntMap map(HashSeed{5});
    for (const auto& [key, value] : entries) put(map, key, value);
    return map.hash();
  };
  EXPECT_EQ(hashOf({}), 0u);
  EXPECT_EQ(hashOf({{"a", 1}, {"b", 2}}), hashOf({{"b", 2}, {"a", 1}}));
  EXPECT_NE(hashOf({{"a", 1}, {"b", 2}}), hashOf({{"a", 2}, {"b", 1}}));
  EXPECT_NE(hashOf({{"a", 1}}), hashOf({{"b", 1}}));
  EXPECT_NE(hashOf({{"a", 1}}), hashOf({{"a", 1}, {"b", 0}}));
}

TEST(PersistentMap, StaysShallowForSortedKeys) {
  IntMap map(HashSeed{11});
  for (int i = 0; i < 100'000; ++i) put(map, std::to_string(1'000'000 + i), i);
  EXPECT_EQ(map.size(), 100'000u);
  EXPECT_LT(map.depth(), 60u);  // about 2 ln n on average; 60 has never been seen
}

TEST(PersistentMap, VersionsMayBeReadAndDroppedOnOtherThreads) {
  IntMap map(HashSeed{2});
  for (int i = 0; i < 1000; ++i) put(map, std::to_string(i), i);
  std::vector<std::thread> readers;
  for (int r = 0; r < 4; ++r) {
    readers.emplace_back([copy = map]() mutable {
      std::size_t sum = 0;
      for (const auto& entry : copy) sum += static_cast<std::size_t>(entry.value);
      EXPECT_EQ(sum, 499'500u);
      copy = IntMap();
    });
  }
  for (int i = 0; i < 1000; ++i) put(map, std::to_string(i), -1);
  for (auto& reader : readers) reader.join();
  EXPECT_EQ(*map.find("5"), -1);
}

TEST(SipHash, MatchesItselfAndDiffersByKeyLengthAndByte) {
  EXPECT_EQ(sipHash(HashSeed{1}, "abc"), sipHash(HashSeed{1}, "abc"));
  EXPECT_NE(sipHash(HashSeed{1}, "abc"), sipHash(HashSeed{2}, "abc"));
  EXPECT_NE(sipHash(HashSeed{1}, std::string(8, '\0')), sipHash(HashSeed{1}, std::string(9, '\0')));
  EXPECT_NE(sipHash(HashSeed{1}, "abcdefgh"), sipHash(HashSeed{1}, "abcdefgi"));
}

// Fixed for ever: state hashes of different versions and machines must agree.
TEST(SipHash, KeepsItsValues) {
  // From a second implementation that was checked against CPython's siphash13.
  EXPECT_EQ(sipHash(HashSeed{0}, ""), 0x1653806f2353e1d6u);
  EXPECT_EQ(sipHash(HashSeed{42}, "clusterkit"), 0x79f9e6c63d5bdc50u);
  EXPECT_EQ(sipHash(HashSeed{7}, "a longer text of more than one word"), 0xe4012425f88a560du);
}

TEST(PersistentMap, ReportsExactlyTheKeysThatChangedSinceAnEarlierVersion) {
  std::mt19937 random(7);
  IntMap map;
  int nextValue = 0;
  for (int round = 0; round < 300; ++round) {
    const IntMap earlier = round % 50 == 49 ? IntMap() : map;
    for (auto changes = random() % 20; changes > 0; --changes) {
      if (random() % 3 == 0)
        map.erase(randomKey(random));
      else
        put(map, randomKey(random), ++nextValue);
    }
    std::map<std::string, int> replayed = contentOf(earlier);
    std::string last;
    map.forEachChangeSince(earlier, [&](const IntMap::Entry* before, const IntMap::Entry* after) {
      const std::string& key = (after != nullptr ? after : before)->key;
      EXPECT_LT(std::exchange(last, key), key);
      EXPECT_EQ(before, earlier.findEntry(key));
      EXPECT_EQ(after, map.findEntry(key));
      EXPECT_NE(before, after);
      replayed.erase(key);
      if (after != nullptr) replayed[key] = after->value;
    });
    ASSERT_EQ(replayed, contentOf(map));
  }
}

}  // namespace
}  // namespace clusterkit
