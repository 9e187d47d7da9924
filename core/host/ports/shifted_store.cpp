#include "host/ports/shifted_store.hpp"

#include <cstring>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "host/ports/store_proxy.hpp"

namespace clusterkit {

ck_token ShiftedStore::converting(ck_token token, Conversion convert) {
  static const PluginName core{"core", "clusterkit", ""};
  if (!parts_.loop.onLoop() || !parts_.tokens.bind(token, {&core, Status::Unavailable})) return token;
  return parts_.tokens.issue({}, lifetime_.guard([this, token, convert](CallOutcome outcome) {
    if (outcome.ok()) (this->*convert)(outcome);
    parts_.tokens.answer(token, std::move(outcome));
  }));
}

void ShiftedStore::convertEntries(CallOutcome& outcome) {
  struct Entries {
    Buffer bytes;  // The entries point into it.
    std::vector<ck_log_entry> all;
  };
  const std::string_view given = outcome.payload.bytes();
  if (given.size() / sizeof(ck_log_entry) < outcome.value0) {
    outcome = failed(Status::Corrupt, "the store has returned fewer entries than it reports");
    return;
  }
  const auto* first = reinterpret_cast<const ck_log_entry*>(given.data());
  auto entries = std::make_unique<Entries>();
  entries->all.assign(first, first + outcome.value0);
  entries->bytes = std::move(outcome.payload);
  for (ck_log_entry& entry : entries->all) {
    entry.index = shift_.pluginIndex(entry.index);
    entry.term = shift_.pluginTerm(entry.term);
  }
  ck_log_entry* converted = entries->all.data();
  outcome.payload = Buffer::ofStruct(std::move(entries), converted, outcome.value0);
}

void ShiftedStore::convertSnapshot(CallOutcome& outcome) {
  struct Meta {
    SnapshotMeta owner;
    ck_snap_meta abi{};
  };
  auto meta = std::make_unique<Meta>();
  const std::string_view given = outcome.payload.bytes();
  const bool isWhole = given.size() >= sizeof meta->abi;
  if (isWhole) std::memcpy(&meta->abi, given.data(), sizeof meta->abi);
  meta->owner = shift_.toPlugin(SnapshotMeta::fromAbi(meta->abi));
  if (!meta->owner.index) {
    store_.snap_close(self_, outcome.value0);
    outcome = isWhole ? failed(Status::NotFound, "there is no snapshot")
                      : failed(Status::Corrupt, "the store has not described its snapshot");
    return;
  }
  meta->abi = meta->owner.abi();
  ck_snap_meta* converted = &meta->abi;
  outcome.payload = Buffer::ofStruct(std::move(meta), converted);
}

// A name that has no room for the prefix stays as it is, and so does an invalid one.
std::string ShiftedStore::nameOf(const char* name) const {
  const std::string own(name, name == nullptr ? name : name + ::strnlen(name, maxNameBytes + 1));
  const std::string prefixed = "log-" + std::to_string(shift_.index) + '.' + own;
  return own.empty() || prefixed.size() > maxNameBytes ? own : prefixed;
}

struct ShiftedStore::Calls {
  static ShiftedStore& of(void* self) { return *static_cast<ShiftedStore*>(self); }

  template <auto function, class... Arguments>
  static auto unchanged(void* self, Arguments... arguments) noexcept {
    return (of(self).store_.*function)(of(self).self_, arguments...);
  }

  static ck_status submit(void* self, const ck_store_batch* given, std::uint64_t seq) noexcept {
    const ShiftedStore& s = of(self);
    if (given == nullptr || given->size < sizeof *given) return s.store_.submit(s.self_, given, seq);
    ck_store_batch batch = *given;
    batch.size = sizeof batch;
    batch.truncate_from = s.shift_.indexOrNone(batch.truncate_from);
    batch.compact_to = s.shift_.indexOrNone(batch.compact_to);
    ck_hard_state hard{};
    if (batch.hard != nullptr) {
      hard = {batch.hard->term + s.shift_.term, batch.hard->voted_for,
              s.shift_.indexOrNone(batch.hard->commit)};
      batch.hard = &hard;
    }
    std::vector<ck_log_entry> entries;
    if (batch.entries != nullptr) entries.assign(batch.entries, batch.entries + batch.entry_count);
    for (ck_log_entry& entry : entries) {
      entry.index = s.shift_.indexOrNone(entry.index);
      entry.term += s.shift_.term;
    }
    batch.entries = entries.data();
    std::vector<ck_named_value> values;
    std::deque<std::string> names;
    if (batch.meta != nullptr) values.assign(batch.meta, batch.meta + batch.meta_count);
    for (ck_named_value& value : values) value.name = names.emplace_back(s.nameOf(value.name)).c_str();
    batch.meta = values.data();
    return s.store_.submit(s.self_, &batch, seq);
  }
  static void read(void* self, std::uint64_t lo, std::uint64_t hi, std::uint64_t max,
                   ck_token token) noexcept {
    ShiftedStore& s = of(self);
    if (const ck_token own = s.converting(token, &ShiftedStore::convertEntries))
      s.store_.read(s.self_, s.shift_.indexOrNone(lo), s.shift_.indexOrNone(hi), max, own);
  }
  static ck_status termAt(void* self, std::uint64_t index, std::uint64_t* term) noexcept {
    const ShiftedStore& s = of(self);
    const ck_status status = s.store_.term_at(s.self_, s.shift_.indexOrNone(index), term);
    if (status == CK_OK) *term = s.shift_.pluginTerm(*term);
    return status;
  }
  static void metaGet(void* self, const char* name, ck_token token) noexcept {
    const ShiftedStore& s = of(self);
    s.store_.meta_get(s.self_, s.nameOf(name).c_str(), token);
  }
  static ck_status snapCreate(void* self, const ck_snap_meta* given, std::uint64_t* handle) noexcept {
    const ShiftedStore& s = of(self);
    if (given == nullptr || given->size < sizeof *given || given->index == 0 ||
        (given->config.data == nullptr && given->config.size != 0))
      return s.store_.snap_create(s.self_, given, handle);
    const SnapshotMeta meta = s.shift_.toHost(SnapshotMeta::fromAbi(*given));
    const ck_snap_meta abi = meta.abi();
    return s.store_.snap_create(s.self_, &abi, handle);
  }
  static void snapOpen(void* self, ck_token token) noexcept {
    ShiftedStore& s = of(self);
    if (const ck_token own = s.converting(token, &ShiftedStore::convertSnapshot))
      s.store_.snap_open(s.self_, own);
  }
};

const ck_store_1* ShiftedStore::proxyTable() {
  using std::uint64_t;
  static const ck_store_1 table{
      sizeof(ck_store_1),
      0,
      Calls::unchanged<&ck_store_1::open, ck_token>,
      Calls::submit,
      Calls::read,
      Calls::termAt,
      Calls::metaGet,
      Calls::snapCreate,
      Calls::unchanged<&ck_store_1::snap_write, uint64_t, uint64_t, ck_buf*, ck_token>,
      Calls::unchanged<&ck_store_1::snap_commit, uint64_t, ck_token>,
      Calls::unchanged<&ck_store_1::snap_abort, uint64_t>,
      Calls::snapOpen,
      Calls::unchanged<&ck_store_1::snap_read, uint64_t, uint64_t, uint64_t, ck_token>,
      Calls::unchanged<&ck_store_1::snap_close, uint64_t>,
      Calls::unchanged<&ck_store_1::stop, ck_token>};
  return &table;
}

}  // namespace clusterkit
