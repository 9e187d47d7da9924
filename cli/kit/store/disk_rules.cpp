// Rules about a store whose directory is in use, or whose disk fails, is full, or has flipped a bit.
#include <algorithm>
#include <chrono>
#include <cstring>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "cli/kit/store/disk.hpp"
#include "cli/kit/store/store_client.hpp"
#include "cli/kit/store/store_rules.hpp"
#include "cli/kit/store/survival.hpp"

namespace clusterkit::kit::store_rules {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

Batch nextEntry(Trial& trial, StoreClient& store, std::size_t bytes) {
  const std::uint64_t index = store.model().next();
  return {.hard = ck_hard_state{1, 0, 0}, .entries = entriesOf(trial.random(), index, index, 1, bytes)};
}

void openAndWrite(Trial& trial, StoreClient& store, StoreClient::Form form) {
  store.open(form);
  for (int i = 0; i < 3; ++i) store.store(nextEntry(trial, store, 100));
  skipIfItKeepsNothing(trial, store.instance().directory());
}

// Returns false if the store made no call that could fail.
bool expectFailureIsFinal(Trial& trial, Disk::Fault fault, StoreClient::Form form) {
  const fs::path directory = trial.newDirectory();
  Disk disk(directory, {});
  StoreClient store(trial, directory);
  openAndWrite(trial, store, form);
  const Circumstance after(fault == Disk::Fault::NextSyncFails ? "after a sync had failed with EIO"
                                                               : "after a write had failed with EIO");
  store.allowFailure();
  disk.set(fault);
  Loop& loop = trial.loop();
  const bool taken = store.submit(nextEntry(trial, store, 100)) == CK_OK;
  loop.await([&] { return store.failures() > 0 || (taken && store.durable() == store.submitted()); },
             "durable with an error");
  if (store.failures() == 0 && disk.refused() == 0) {
    disk.set(Disk::Fault::None);
    return false;
  }
  // The failed call may have come after the batch, for example for a file that the store prepares.
  if (store.failures() == 0 && store.submit(nextEntry(trial, store, 100)) == CK_OK)
    loop.await([&] { return store.failures() > 0 || store.durable() == store.submitted(); },
               "durable with an error");
  if (store.failures() == 0 && store.durable() == store.submitted()) {
    breach(std::string("the store continued after the failed ") +
           (fault == Disk::Fault::NextSyncFails ? "sync" : "write") +
           ", and reported later batches as durable");
    return true;
  }
  loop.await([&] { return store.failures() > 0 && store.instance().fatals() > 0; },
             "durable with an error, and fatal");
  store.submit(nextEntry(trial, store, 100));  // The disk works again, but the store must stay failed.
  loop.runFor(50ms);
  if (store.failures() > 1)
    breach("durable reported the error " + std::to_string(store.failures()) + " times");
  return true;
}

// Stores allocate space in advance, so this may take many batches.
void fillUntilRefused(Trial& trial, StoreClient& store, const Disk& disk) {
  Loop& loop = trial.loop();
  for (int batches = 0; disk.refused() == 0; ++batches) {
    if (batches == 400) skip("the store took 100 MiB without a call that a full disk refuses");
    if (store.submit(nextEntry(trial, store, 256 << 10)) == CK_NO_SPACE) return;
    loop.await([&] { return store.durable() == store.submitted() || disk.refused() > 0; }, "durable");
  }
  ck_status status = CK_OK;
  loop.retry(
      [&] {
        status = store.submit(nextEntry(trial, store, store.durable() == store.submitted() ? 256 << 10 : 10));
        if (status != CK_OK && status != CK_AGAIN) expectStatus(status, CK_NO_SPACE, "submit");
      },
      20ms, [&] { return status == CK_NO_SPACE; }, "submit to return CK_NO_SPACE");
}

// Flips one bit in each copy of these bytes. Returns false if no file contains them verbatim.
bool flipBit(const fs::path& directory, const std::string& bytes, std::size_t at) {
  bool found = false;
  for (const auto& entry : fs::recursive_directory_iterator(directory)) {
    if (!entry.is_regular_file()) continue;
    std::fstream file(entry.path(), std::ios::in | std::ios::out | std::ios::binary);
    // Anything after the first 16 MiB is preallocated space.
    std::string start(std::min<std::uintmax_t>(entry.file_size(), 16 << 20), '\0');
    file.read(start.data(), static_cast<std::streamsize>(start.size()));
    for (std::size_t copy = start.find(bytes); copy != std::string::npos;
         copy = start.find(bytes, copy + 1)) {
      file.seekp(static_cast<std::streamoff>(copy + at)).put(static_cast<char>(bytes[at] ^ 4));
      found = true;
    }
  }
  return found;
}

Contents writeMarked(Trial& trial, const fs::path& directory, std::uint64_t seed, StoreClient::Form form) {
  Random random(seed);
  StoreClient store(trial, directory);
  store.open(form);
  store.store({.hard = ck_hard_state{3, random.next(), 2}, .values = {{"name", random.bytes(40)}}});
  for (std::uint64_t index = 1; index <= 6; ++index)
    store.store({.entries = entriesOf(random, index, index, 3)});
  store.snapshot({2, 3, "config", random.bytes(40)});
  store.store({.entries = entriesOf(random, 7, 7, 3)});
  store.stop();
  skipIfItKeepsNothing(trial, directory);
  return store.model();
}

std::vector<std::pair<const char*, std::string>> marksOf(const Contents& written) {
  std::string vote(sizeof written.hard.voted_for, '\0');
  std::memcpy(vote.data(), &written.hard.voted_for, vote.size());
  return {{"entry 4", written.entries[3].data},
          {"the named value", written.values.at("name")},
          {"the snapshot", written.snapshot.data},
          {"the vote", vote}};
}

void expectDamageReported(Trial& trial, const fs::path& directory, const Contents& written) {
  StoreClient store(trial, directory);
  store.allowFailure();
  if (const Answer opened = store.tryOpen(); opened.status != CK_OK) {
    if (opened.status != CK_CORRUPT)
      breach("open returned " + opened.text() + ", expected CK_CORRUPT");
    else if (opened.message.empty())
      breach("open returned CK_CORRUPT without a text");
    return;
  }
  if ((store.image().flags & CK_STORE_REPAIRING) != 0) return;
  const StoreClient::Found found = store.contents({"name"});
  if (const std::string wrong = difference(found.contents, written); found.refusal.empty() && !wrong.empty())
    breach("the store tells of no damage, and " + wrong);
}

}  // namespace

void inUse(Trial& trial) {
  StoreClient first(trial);
  openAndWrite(trial, first, StoreClient::Form::Oldest);
  {
    StoreClient second(trial, first.instance().directory());
    const Answer response = second.tryOpen();
    checkStatus(response.status, CK_CONFLICT, "open of a directory that is in use");
    if (response.status == CK_CONFLICT && response.message.empty())
      breach("open returned CK_CONFLICT without a text");
  }
  first.store(nextEntry(trial, first, 100));
  first.expectModel();
}

void failedSync(Trial& trial) {
  bool synced = false;
  for (const auto form : {StoreClient::Form::Oldest, StoreClient::Form::Newest}) {
    runCase([&] { synced = expectFailureIsFinal(trial, Disk::Fault::NextSyncFails, form) || synced; });
    runCase([&] { expectFailureIsFinal(trial, Disk::Fault::NextWriteFails, form); });
  }
  if (!synced) skip("the kit saw no sync that it could fail");
}

void fullDisk(Trial& trial) {
  const fs::path directory = trial.newDirectory();
  Contents written;
  {
    Disk disk(directory, {});
    StoreClient store(trial, directory);
    openAndWrite(trial, store, StoreClient::Form::Newest);
    const Circumstance during("with a full disk");
    disk.set(Disk::Fault::Full);
    fillUntilRefused(trial, store, disk);
    const int before = store.writables();
    disk.set(Disk::Fault::None);
    trial.loop().await([&] { return store.writables() > before; }, "writable, after space had returned");
    const Batch last = nextEntry(trial, store, 100);
    ck_status status = CK_AGAIN;
    trial.loop().retry([&] { status = store.submit(last); }, 20ms, [&] { return status == CK_OK; },
                       "submit to take a batch, after space had returned");
    store.awaitDurable();
    written = store.model();
  }
  const Circumstance after("after a full disk and a stop");
  StoreClient store(trial, directory);
  if (const std::string wrong = difference(reopened(store, {}), written); !wrong.empty()) fail(wrong);
}

void damage(Trial& trial) {
  int flipped = 0;
  for (const auto form : {StoreClient::Form::Oldest, StoreClient::Form::Newest})
    for (std::size_t mark = 0; mark < 4; ++mark)
      runCase([&] {
        const fs::path directory = trial.newDirectory();
        const Contents written = writeMarked(trial, directory, trial.random().next(), form);
        const auto [what, bytes] = marksOf(written).at(mark);
        if (!flipBit(directory, bytes, trial.random().below(bytes.size()))) return;
        ++flipped;
        const Circumstance after(std::string("after a bit of ") + what + " was flipped in the store's files");
        expectDamageReported(trial, directory, written);
      });
  if (flipped == 0) skip("no file has the data as it was given; the store may compress or encrypt it");
}

}  // namespace clusterkit::kit::store_rules
