#include "cli/kit/store/store_client.hpp"

#include <clusterkit/store_names.h>

#include <cstring>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::kit {
namespace {

constexpr std::uint64_t kEveryLevel = 1'000'000;
constexpr std::uint64_t kChunk = 7'000;

template <class Struct>
Struct payloadOf(const Answer& response, const char* call) {
  Struct value{};
  if (response.payload.bytes().size() < sizeof value)
    fail(std::string("the payload of ") + call + " has " + std::to_string(response.payload.bytes().size()) +
         " bytes, expected " + std::to_string(sizeof value));
  std::memcpy(&value, response.payload.bytes().data(), sizeof value);
  return value;
}

std::string termText(const std::optional<std::uint64_t>& term) {
  return term ? "the term " + std::to_string(*term) : "CK_NOT_FOUND";
}

// Overwrites the batch, to expose a store that has kept a pointer into it.
void scribbleOver(Batch& batch) {
  for (Entry& entry : batch.entries) entry.data.assign(entry.data.size(), '#');
  for (auto& [name, value] : batch.values) {
    name.assign(name.size(), '#');
    if (value) value->assign(value->size(), '#');
  }
  if (batch.hard) *batch.hard = {};
}

}  // namespace

StoreClient::StoreClient(Trial& trial, std::filesystem::path directory, const ck_component* component,
                         int node)
    : instance_(trial, {.node = node,
                        .directory = std::move(directory),
                        .component = component,
                        .upcallsId = CK_STORE_HOST,
                        .upcalls = &kUpcalls,
                        .owner = this}),
      table_(instance_.table<ck_store_1>(CK_STORE_KIND)) {}

StoreClient::~StoreClient() {
  if (asked_ && !instance_.stopped()) stop();
}

void StoreClient::durableUpcall(void* cx, std::uint64_t seq, const ck_error* error) noexcept {
  auto* client = Instance::ownerOf<StoreClient>(cx, "durable", Thread::Any);
  if (client == nullptr) return;
  if (error != nullptr && !client->failureAllowed_)
    fail("durable reported " + statusName(error->code) + " (" + messageOf(*error) + ")");
  if (error != nullptr) return client->instance_.post([client] { ++client->failures_; });
  if (client->onDurable_) client->onDurable_(seq);
  client->instance_.post([client, seq] {
    const std::string call = "durable(" + std::to_string(seq) + ")";
    if (seq > client->seq_) fail(call + " came, and the last batch is " + std::to_string(client->seq_));
    if (seq < client->durable_)
      return breach(call + " came after durable(" + std::to_string(client->durable_) + ")");
    if (client->failures_ > 0) breach(call + " came after an error, which is final");
    client->durable_ = seq;
  });
}

void StoreClient::writableUpcall(void* cx) noexcept {
  if (auto* client = Instance::ownerOf<StoreClient>(cx, "writable", Thread::Any))
    client->instance_.post([client] { ++client->writables_; });
}

void StoreClient::allowFailure() {
  failureAllowed_ = true;
  instance_.allowFatal();
}

Answer StoreClient::tryOpen() {
  asked_ = true;
  Answer response = instance_.await("open", [&](ck_token token) { table_.open(self(), token); });
  if (response.status != CK_OK) return response;
  Instance::hasStarted();
  image_ = payloadOf<ck_store_image>(response, "open");
  imageConfig_ = view(std::exchange(image_.snapshot.config, {}));
  return response;
}

void StoreClient::open(Form form) {
  if (const Answer response = tryOpen(); response.status != CK_OK)
    Instance::cannotStart("open returned " + response.text());
  if (form == Form::Oldest || instance_.find(CK_STORE_UPGRADE) == nullptr) return;
  const auto& upgrade = instance_.table<ck_store_upgrade_1>(CK_STORE_UPGRADE);
  const InCall call("level_reached");
  upgrade.level_reached(self(), kEveryLevel);
}

void StoreClient::stop() {
  const Answer response = instance_.stop([&](ck_token token) { table_.stop(self(), token); });
  if (response.status != CK_OK && !failureAllowed_) breach("stop returned " + response.text());
  if (const char* call = instance_.openCall())
    fail(std::string("stop has completed, and the token of ") + call + " has not");
}

ck_status StoreClient::submit(const Batch& batch, std::uint64_t seq) {
  Batch lent = batch;
  std::vector<ck_log_entry> entries;
  for (const Entry& entry : lent.entries) entries.push_back(entry.abi());
  std::vector<ck_named_value> values;
  for (const auto& [name, value] : lent.values)
    values.push_back({name.c_str(), value ? span(*value) : ck_span{}});
  const ck_store_batch abi{sizeof abi,
                           lent.sync ? CK_BATCH_SYNC : 0u,
                           lent.hard ? &*lent.hard : nullptr,
                           lent.truncateFrom,
                           entries.data(),
                           entries.size(),
                           lent.compactTo,
                           values.data(),
                           values.size()};
  const InCall call("submit");
  const ck_status status = table_.submit(self(), &abi, seq);
  scribbleOver(lent);
  if (status != CK_OK) return status;
  seq_ = seq;
  model_.apply(batch);
  for (const auto& value : batch.values) names_.insert(value.first);
  return CK_OK;
}

void StoreClient::take(const Batch& batch) {
  ck_status status = CK_AGAIN;
  for (int attempt = 0; attempt < 1000 && (status = submit(batch)) == CK_AGAIN; ++attempt)
    instance_.loop().await([&, before = writables_] { return writables_ > before; },
                           "writable, after submit had returned CK_AGAIN");
  expectStatus(status, CK_OK, "submit of a batch that fits");
}

void StoreClient::awaitDurable() {
  instance_.loop().await([&] { return durable_ == seq_; }, "durable(" + std::to_string(seq_) + ")");
}

void StoreClient::store(const Batch& batch) {
  take(batch);
  awaitDurable();
}

void StoreClient::perform(const Step& step) {
  if (step.snapshot) return snapshot(*step.snapshot);
  take(step.batch);
  if (step.wait) awaitDurable();
}

Answer StoreClient::read(std::uint64_t low, std::uint64_t high, std::uint64_t maxBytes,
                         std::vector<Entry>& entries) {
  Answer response =
      instance_.await("read", [&](ck_token token) { table_.read(self(), low, high, maxBytes, token); });
  entries.clear();
  if (response.status != CK_OK) return response;
  const std::string_view payload = response.payload.bytes();
  if (response.value0 == 0 || payload.size() / sizeof(ck_log_entry) < response.value0)
    fail("read returned CK_OK with value0 = " + std::to_string(response.value0) + " and a payload of " +
         std::to_string(payload.size()) + " bytes");
  for (std::uint64_t i = 0; i < response.value0; ++i)
    entries.push_back(Entry::of(reinterpret_cast<const ck_log_entry*>(payload.data())[i]));
  return response;
}

std::optional<std::uint64_t> StoreClient::termAt(std::uint64_t index) const {
  std::uint64_t term = 0;
  const InCall call("term_at");
  const ck_status status = table_.term_at(self(), index, &term);
  if (status == CK_NOT_FOUND) return std::nullopt;
  expectStatus(status, CK_OK, "term_at");
  return term;
}

Answer StoreClient::value(const std::string& name) {
  return instance_.await("meta_get", [&](ck_token token) { table_.meta_get(self(), name.c_str(), token); });
}

std::uint64_t StoreClient::createSnapshot(const ck_snap_meta& meta) {
  std::uint64_t handle = 0;
  const InCall call("snap_create");
  expectStatus(table_.snap_create(self(), &meta, &handle), CK_OK, "snap_create");
  return handle;
}

Answer StoreClient::writeSnapshot(std::uint64_t handle, std::uint64_t offset, std::string bytes) {
  ck_buf chunk = instance_.lend(std::move(bytes));
  return instance_.await("snap_write",
                         [&](ck_token token) { table_.snap_write(self(), handle, offset, &chunk, token); });
}

Answer StoreClient::commitSnapshot(std::uint64_t handle) {
  return instance_.await("snap_commit", [&](ck_token token) { table_.snap_commit(self(), handle, token); });
}

Answer StoreClient::trySnapshot(const Snapshot& snapshot, const ck_snap_meta& meta) {
  const std::uint64_t handle = createSnapshot(meta);
  for (std::size_t at = 0; at < snapshot.data.size(); at += kChunk)
    if (Answer response = writeSnapshot(handle, at, snapshot.data.substr(at, kChunk));
        response.status != CK_OK)
      return response;
  return commitSnapshot(handle);
}

// store.h does not say whether a snapshot may become durable before an earlier batch, so this first waits for
// all batches.
void StoreClient::snapshot(const Snapshot& snapshot) {
  if (durable_ != seq_) store({});
  if (const Answer response = trySnapshot(snapshot, snapshot.abi()); response.status != CK_OK)
    fail("the snapshot at index " + std::to_string(snapshot.index) + " was refused with " + response.text());
  model_.install(snapshot);
}

Answer StoreClient::openSnapshot() {
  return instance_.await("snap_open", [&](ck_token token) { table_.snap_open(self(), token); });
}

Answer StoreClient::readSnapshot(std::uint64_t handle, std::uint64_t offset, std::uint64_t max) {
  Answer response = instance_.await(
      "snap_read", [&](ck_token token) { table_.snap_read(self(), handle, offset, max, token); });
  if (response.payload.bytes().size() > max)
    breach("snap_read gave " + std::to_string(response.payload.bytes().size()) + " bytes, and max is " +
           std::to_string(max));
  return response;
}

void StoreClient::closeSnapshot(std::uint64_t handle) {
  const InCall call("snap_close");
  table_.snap_close(self(), handle);
}

std::string StoreClient::readLog(std::uint64_t first, std::uint64_t last, Contents& into) {
  std::vector<Entry> entries;
  for (std::uint64_t next = first; first != 0 && next <= last;) {
    if (const Answer response = read(next, last + 1, 64 << 10, entries); response.status != CK_OK)
      return "read of entry " + std::to_string(next) + " returned " + response.text();
    for (Entry& entry : entries) {
      if (entry.index != next)
        fail("read gave entry " + std::to_string(entry.index) + " in the place of entry " +
             std::to_string(next));
      into.entries.push_back(std::move(entry));
      ++next;
    }
  }
  return "";
}

std::string StoreClient::readValues(const std::set<std::string>& names, Contents& into) {
  for (const std::string& name : names) {
    const Answer response = value(name);
    if (response.status == CK_OK)
      into.values[name] = response.payload.bytes();
    else if (response.status != CK_NOT_FOUND)
      return "meta_get of " + inQuotes(name) + " returned " + response.text();
  }
  return "";
}

std::string StoreClient::readWholeSnapshot(Contents& into) {
  const Answer opened = openSnapshot();
  if (opened.status != CK_OK)
    return opened.status == CK_NOT_FOUND ? "" : "snap_open returned " + opened.text();
  const auto meta = payloadOf<ck_snap_meta>(opened, "snap_open");
  Snapshot& snapshot = into.snapshot = {meta.index, meta.term, std::string(view(meta.config))};
  Answer chunk;
  do {
    chunk = readSnapshot(opened.value0, snapshot.data.size(), kChunk - 1000);
    snapshot.data += chunk.payload.bytes();
  } while (chunk.status == CK_OK && !chunk.payload.bytes().empty() &&
           snapshot.data.size() <= meta.total_size);
  closeSnapshot(opened.value0);
  if (chunk.status != CK_OK) return "snap_read returned " + chunk.text();
  if (snapshot.data.size() != meta.total_size)
    breach("snap_open told a total_size of " + std::to_string(meta.total_size) + ", and snap_read gave " +
           std::to_string(snapshot.data.size()) + " bytes");
  return "";
}

void StoreClient::expectTerms(const Contents& contents) const {
  const auto expect = [&](std::uint64_t index) {
    if (const auto term = termAt(index); term != contents.termAt(index))
      breach("term_at(" + std::to_string(index) + ") returned " + termText(term) + ", expected " +
             termText(contents.termAt(index)));
  };
  for (const Entry& entry : contents.entries) expect(entry.index);
  if (contents.first() > 1) expect(contents.first() - 1);
  if (contents.snapshot.index != 0) expect(contents.snapshot.index);
  expect(contents.next());
}

StoreClient::Found StoreClient::contents(const std::set<std::string>& names) {
  Found found;
  Contents& all = found.contents;
  all.hard = image_.hard;
  names_.insert(names.begin(), names.end());
  found.refusal = readLog(image_.first_index, image_.last_index, all);
  if (found.refusal.empty()) found.refusal = readValues(names, all);
  if (found.refusal.empty()) found.refusal = readWholeSnapshot(all);
  if (!found.refusal.empty()) return found;
  if (!all.entries.empty() && image_.last_term != all.entries.back().term)
    breach("the image's last_term is " + std::to_string(image_.last_term) +
           ", and the last entry has the term " + std::to_string(all.entries.back().term));
  if (image_.snapshot.index != all.snapshot.index || image_.snapshot.term != all.snapshot.term ||
      imageConfig_ != all.snapshot.config)
    breach("the image and snap_open differ in the snapshot's index, term or config");
  expectTerms(all);
  return found;
}

void StoreClient::expectNames() {
  if (instance_.find(CK_STORE_NAMES) == nullptr) return;
  const auto& names = instance_.table<ck_store_names_1>(CK_STORE_NAMES);
  const Answer response = instance_.await("list", [&](ck_token token) { names.list(self(), token); });
  expectStatus(response.status, CK_OK, "list");
  std::set<std::string> listed;
  for (std::string_view rest = response.payload.bytes(); !rest.empty();
       rest.remove_prefix(rest.find('\0') + 1)) {
    if (rest.find('\0') == std::string_view::npos)
      fail("the last name of list does not end with a zero byte");
    const std::string name(rest.substr(0, rest.find('\0')));
    if (!model_.values.contains(name)) breach("list gave " + inQuotes(name) + ", and there is no such value");
    if (!listed.insert(name).second) breach("list gave " + inQuotes(name) + " twice");
  }
  for (const auto& one : model_.values)
    if (!listed.contains(one.first)) breach("list lacks " + inQuotes(one.first));
}

void StoreClient::expectModel() {
  Contents found;
  found.hard = model_.hard;  // Only `open` reports the hard state.
  std::string problem = readLog(model_.first(), model_.last(), found);
  if (problem.empty()) problem = readValues(names_, found);
  if (problem.empty()) problem = readWholeSnapshot(found);
  if (problem.empty()) problem = difference(found, model_);
  if (!problem.empty()) breach(problem);
  std::vector<Entry> none;
  for (const std::uint64_t index :
       {model_.next(), model_.entries.empty() ? model_.snapshot.index : model_.first() - 1})
    if (index != 0)
      checkStatus(read(index, index + 1, 100, none).status, CK_NOT_FOUND,
                  "read of entry " + std::to_string(index) + ", which is outside of the log,");
  expectTerms(model_);
}

}  // namespace clusterkit::kit
