// Rules about the results of an open store's calls.
#include <clusterkit/store_names.h>

#include <clusterkit/checksum.hpp>
#include <cstring>
#include <string>
#include <vector>

#include "cli/kit/store/store_client.hpp"
#include "cli/kit/store/store_rules.hpp"
#include "cli/kit/store/store_steps.hpp"

namespace clusterkit::kit::store_rules {
namespace {

void expectRead(StoreSteps& steps, std::uint64_t low, std::uint64_t high, std::uint64_t maxBytes,
                std::size_t most) {
  const std::string call =
      "read(" + std::to_string(low) + ", " + std::to_string(high) + ", " + std::to_string(maxBytes) + ")";
  steps.run([&](StoreClient& store) {
    std::vector<Entry> got;
    checkStatus(store.read(low, high, maxBytes, got).status, CK_OK, call);
    if (got.size() > most)
      return breach(call + " gave " + std::to_string(got.size()) + " entries of 100 bytes, expected " +
                    std::to_string(most) + " at most");
    for (const Entry& entry : got)
      if (const std::string wrong = difference(entry, *store.model().find(low++)); !wrong.empty())
        breach(call + ": " + wrong);
  });
}

void expectOpenSnapshotStays(StoreClient& store, Random& random) {
  const Snapshot kept = store.model().snapshot;
  const Answer opened = store.openSnapshot();
  for (std::uint64_t index = kept.index + 1; index <= kept.index + 3; ++index) {
    const Circumstance after("after newer snapshots");
    store.snapshot({index, 1, "c", random.bytes(100)});
    store.expectModel();
  }
  const Answer part = store.readSnapshot(opened.value0, 0, 1000);
  checkStatus(part.status, CK_OK, "snap_read of an open snapshot, after newer ones,");
  if (part.payload.bytes().empty() || !kept.data.starts_with(part.payload.bytes()))
    breach("an open snapshot gives other bytes after newer ones have come");
  store.closeSnapshot(opened.value0);
}

void expectUnfinishedSnapshotsVanish(StoreClient& store) {
  const Circumstance after("after snapshots that were not committed");
  const Snapshot first{15, 1, "first"}, second{16, 1, "second", "its bytes"};
  const std::uint64_t aborted = store.createSnapshot(first.abi());
  expectStatus(store.writeSnapshot(aborted, 0, "abc").status, CK_OK, "snap_write");
  store.table().snap_abort(store.self(), aborted);
  store.expectModel();
  const std::uint64_t replaced = store.createSnapshot(first.abi());
  expectStatus(store.writeSnapshot(replaced, 0, "abc").status, CK_OK, "snap_write");
  checkStatus(store.writeSnapshot(replaced, 9, "abc").status, CK_INVALID, "snap_write after a gap");
  store.snapshot(second);
  if (store.commitSnapshot(replaced).status == CK_OK)
    fail("snap_commit took a snapshot that a second create had aborted");
  store.expectModel();
}

void expectClosedRefuses(StoreClient& store, const std::string& when) {
  std::vector<Entry> none;
  checkStatus(store.submit({.values = {{"name", "value"}}}), CK_UNAVAILABLE, "submit " + when);
  checkStatus(store.read(1, 2, 100, none).status, CK_UNAVAILABLE, "read " + when);
  checkStatus(store.value("name").status, CK_UNAVAILABLE, "meta_get " + when);
  checkStatus(store.openSnapshot().status, CK_UNAVAILABLE, "snap_open " + when);
}

void expectHandlesRefused(StoreSteps& steps) {
  constexpr std::uint64_t unknown = 0x7777777;
  steps.run([](StoreClient& store) {
    const Snapshot none;
    const ck_snap_meta atZero = none.abi();
    std::uint64_t handle = 0;
    checkStatus(store.table().snap_create(store.self(), &atZero, &handle), CK_INVALID,
                "snap_create at index 0");
  });
  steps.run([](StoreClient& store) {
    checkStatus(store.writeSnapshot(unknown, 0, "x").status, CK_STALE, "snap_write with an unknown handle");
  });
  steps.run([](StoreClient& store) {
    checkStatus(store.commitSnapshot(unknown).status, CK_STALE, "snap_commit with an unknown handle");
  });
  steps.run([](StoreClient& store) {
    checkStatus(store.readSnapshot(unknown, 0, 10).status, CK_STALE, "snap_read with an unknown handle");
  });
  steps.run([](StoreClient& store) { store.table().snap_abort(store.self(), unknown); });
  steps.run([](StoreClient& store) { store.closeSnapshot(unknown); });
}

}  // namespace

void entries(Trial& trial) {
  StoreSteps store(trial, 0);
  store.run([](StoreClient& fresh) {
    const StoreClient::Found found = fresh.contents({"name"});
    if (const std::string wrong = found.refusal + difference(found.contents, {}); !wrong.empty())
      fail("in a new store " + wrong);
    if ((fresh.image().flags & CK_STORE_REPAIRING) != 0) breach("a new store says CK_STORE_REPAIRING");
    fresh.expectModel();
  });
  Random& random = trial.random();
  store.check("the first entries",
              Batch{.hard = ck_hard_state{9, 0, 0}, .entries = entriesOf(random, 1, 10, 2, 100)});
  expectRead(store, 3, 6, 10'000, 3);
  expectRead(store, 8, 99, 10'000, 3);
  expectRead(store, 1, 11, 350, 3);
  expectRead(store, 5, 11, 1, 1);
  expectRead(store, 5, 11, 0, 1);
  store.check("an entry without bytes", Batch{.entries = entriesOf(random, 11, 11, 5, 0)});
  store.check("an entry of 4 MiB", Batch{.entries = entriesOf(random, 12, 12, 6, 4 << 20)});
}

void truncation(Trial& trial) {
  StoreSteps store(trial, 10);
  Random& random = trial.random();
  store.check("a truncation from 8", Batch{.truncateFrom = 8});
  store.check("a truncation from 5 with new entries",
              Batch{.truncateFrom = 5, .entries = entriesOf(random, 5, 6, 2)});
  store.check("a truncation after the end", Batch{.truncateFrom = 7});
  store.check("a truncation from 1", Batch{.truncateFrom = 1});
  store.check("a truncation from 1, and new entries", Batch{.entries = entriesOf(random, 1, 3, 4)});
}

void values(Trial& trial) {
  StoreSteps store(trial, 0);
  store.check("values were set", Batch{.values = {{"color", "red"}, {"colors", "many"}, {"empty", ""}}});
  store.check("a value was replaced", Batch{.values = {{"color", std::string("b\0ue", 4)}}});
  store.check("values were deleted",
              Batch{.values = {{"color", std::nullopt}, {"never there", std::nullopt}}});
  store.check("the longest value was set",
              Batch{.values = {{std::string(255, 'n'), trial.random().bytes(64 << 10)}}});
}

void names(Trial& trial) {
  StoreSteps steps(trial, 3);
  const auto list = [](StoreClient& store) {
    if (store.instance().find(CK_STORE_NAMES) == nullptr) skip("the store does not offer " CK_STORE_NAMES);
    store.expectNames();
  };
  steps.run(list);
  steps.take({.values = {{"a", "1"}, {"a/b", ""}, {std::string(255, 'n'), "3"}, {"gone", "4"}}}, list);
  steps.take({.values = {{"a", "again"}, {"gone", std::nullopt}}}, list);
}

void snapshots(Trial& trial) {
  StoreSteps steps(trial, 20);
  steps.check("a snapshot without bytes", Snapshot{2, 1});
  steps.check("a snapshot", Snapshot{5, 1, "voters", trial.random().bytes(300'000)});
  steps.run([&](StoreClient& store) { expectOpenSnapshotStays(store, trial.random()); });
  steps.check("newer snapshots", Snapshot{9, 1, "c", "nine"});
  for (const Snapshot& stale : {Snapshot{9, 1, "c", "equal"}, Snapshot{8, 1, "c", "older"}})
    steps.run([&](StoreClient& store) {
      checkStatus(store.trySnapshot(stale, stale.abi()).status, CK_STALE,
                  "snap_commit of an " + stale.data + " snapshot");
    });
  steps.run(expectUnfinishedSnapshotsVanish);
}

void compaction(Trial& trial) {
  StoreSteps store(trial, 10);
  Random& random = trial.random();
  store.check("a snapshot at 5", Snapshot{5, 1, "c", "five"});
  store.run([](StoreClient& one) {
    expectStatus(one.submit({.compactTo = 6}), CK_INVALID, "submit of a compaction above the snapshot");
  });
  store.check("a compaction to 3", Batch{.compactTo = 3});
  store.check("a batch with all its parts",
              Batch{ck_hard_state{9, 1, 5}, 9, entriesOf(random, 9, 12, 2), 5, {{"name", "value"}}, true});
  store.check("a snapshot at the last entry", Snapshot{12, 2, "c", "twelve"});
  store.check("a compaction of the whole log", Batch{.compactTo = 12});
  store.check("entries after the snapshot", Batch{.entries = entriesOf(random, 13, 20, 2)});
  store.check("a snapshot with another term than its entry", Snapshot{15, 3, "c", "fifteen"});
  store.check("entries after that snapshot", Batch{.entries = entriesOf(random, 16, 17, 3)});
  store.check("a snapshot after the end of the log", Snapshot{500, 7, "c", "far"});
  store.check("entries after that snapshot", Batch{.entries = entriesOf(random, 501, 502, 7)});
}

void queue(Trial& trial) {
  StoreSteps steps(trial, 0);
  steps.run([&](StoreClient& store) {
    for (std::uint64_t index = 1; index <= 1000; ++index)
      store.take({.entries = entriesOf(trial.random(), index, index, 1), .sync = index % 4 == 0});
    store.awaitDurable();
    store.expectModel();
  });
  // This submits more than a store's queue usually takes, while the loop does not run.
  steps.run([&](StoreClient& store) {
    Batch large{.entries = entriesOf(trial.random(), 1, 1, 1, 1 << 20)};
    for (int i = 0; i < 40; ++i) {
      large.entries[0].index = store.model().next();
      store.take(large);
    }
    store.awaitDurable();
  });
}

void model(Trial& trial) {
  const Script script(trial.random(), 150);
  StoreClient store(trial);
  store.open(StoreClient::Form::Newest);
  bool isBehind = false;
  for (std::size_t done = 0; done < script.steps.size(); ++done)
    isBehind = !runCase([&] {
      const Circumstance at("at step " + std::to_string(done + 1));
      if (isBehind) fillWith(store, script.after[done]);
      store.perform(script.steps[done]);
      store.expectModel();
    });
}

void refusals(Trial& trial) {
  Random& random = trial.random();
  runCase([&] {
    StoreClient unopened(trial);
    expectClosedRefuses(unopened, "before open");
  });
  StoreSteps steps(trial, 10);
  steps.check("a snapshot at 5", Snapshot{5, 1, "c", "five"});
  const auto expectRefusal = [&](const std::string& call, ck_status expected, const auto& make) {
    steps.run([&](StoreClient& store) {
      const ck_status got = make(store);
      checkStatus(got, expected, call);
      if (got == CK_OK) steps.discard();
    });
  };
  expectRefusal("a second open", CK_CONFLICT, [](StoreClient& store) { return store.tryOpen().status; });
  for (const std::uint64_t step : {0U, 2U})
    expectRefusal("submit with a seq that does not rise by one", CK_INVALID,
                  [&](StoreClient& store) { return store.submit({}, store.submitted() + step); });
  const std::pair<std::string, Batch> invalid[] = {
      {"entries after a gap", {.entries = entriesOf(random, 12, 12, 1), .values = {{"name", "value"}}}},
      {"an entry that is there already", {.entries = entriesOf(random, 10, 10, 1)}},
      {"entries with a gap between them", {.entries = {{11, 1}, {13, 1}}}},
      {"a truncation that reaches the snapshot", {.truncateFrom = 5}},
      {"a value without a name", {.values = {{"", "value"}}}},
      {"a name of 256 bytes", {.values = {{std::string(256, 'n'), "value"}}}},
      {"a value of more than 64 KiB", {.values = {{"name", std::string((64 << 10) + 1, 'v')}}}}};
  for (const auto& one : invalid)
    expectRefusal("submit of " + one.first, CK_INVALID,
                  [&](StoreClient& store) { return store.submit(one.second); });
  std::vector<Entry> none;
  expectRefusal("read of an empty range", CK_INVALID,
                [&](StoreClient& store) { return store.read(7, 7, 100, none).status; });
  expectRefusal("read from index 0", CK_INVALID,
                [&](StoreClient& store) { return store.read(0, 7, 100, none).status; });
  expectHandlesRefused(steps);
  steps.check("refused calls",
              Batch{.entries = entriesOf(random, 11, 11, 1), .values = {{"other", "value"}}});
  steps.run([](StoreClient& store) {
    checkStatus(store.value("name").status, CK_NOT_FOUND, "meta_get of a value of a refused batch");
  });
  steps.run([](StoreClient& store) {
    store.stop();
    expectClosedRefuses(store, "after stop");
  });
}

void checksums(Trial& trial) {
  StoreSteps steps(trial, 10);
  const Snapshot snapshot{5, 1, "c", trial.random().bytes(20'000)};
  const auto announce = [&](std::uint64_t size, std::uint64_t checksum, ck_status expected, const char* how) {
    steps.run([&](StoreClient& store) {
      ck_snap_meta meta = snapshot.abi();
      meta.total_size = size;
      meta.checksum = checksum;
      expectStatus(store.trySnapshot(snapshot, meta).status, expected,
                   std::string("snap_commit with ") + how);
      if (expected == CK_OK) store.model().install(snapshot);
      store.expectModel();
    });
  };
  const std::uint64_t size = snapshot.data.size(), checksum = crc64(snapshot.data);
  announce(0, checksum + 1, CK_CORRUPT, "another checksum than announced");
  announce(size + 1, 0, CK_INVALID, "another size than announced");
  announce(size, checksum, CK_OK, "the announced size and checksum");
  steps.check("a snapshot without an announced checksum", Snapshot{6, 1, "c", snapshot.data});
  steps.run([&](StoreClient& store) {
    const Answer opened = store.openSnapshot();
    expectStatus(opened.status, CK_OK, "snap_open");
    ck_snap_meta meta{};
    std::memcpy(&meta, opened.payload.bytes().data(), sizeof meta);
    if (meta.checksum != checksum)
      breach("the checksum that snap_open tells is not the CRC-64/XZ of the snapshot");
    store.closeSnapshot(opened.value0);
  });
}

}  // namespace clusterkit::kit::store_rules
