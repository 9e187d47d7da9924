// A store on LMDB. The SDK makes a whole store of four functions: clusterkit/key_value/database.hpp.
#include <lmdb.h>

#include <algorithm>
#include <cerrno>
#include <clusterkit/key_value_store.hpp>
#include <memory>
#include <utility>

class LmdbDatabase : public clusterkit::KeyValueDatabase {
 public:
  static constexpr ck_option options[] = {
      clusterkit::option("map_size", CK_TYPE_SIZE, "64MiB",
                         "Address space to begin with; it doubles as needed", 1 << 20, std::int64_t{1} << 40),
      clusterkit::endOfOptions};

  explicit LmdbDatabase(const clusterkit::Setup& setup) : mapSize_(setup.config.size("map_size")) {}

  void open(const std::filesystem::path& directory) override {
    check(mdb_env_create(&env_));
    check(mdb_env_set_mapsize(env_, mapSize_));
    // The SDK locks the folder, and calls from one thread.
    check(mdb_env_open(env_, directory.c_str(), MDB_NOLOCK, 0600));
    check(mdb_dbi_open(begin(MDB_RDONLY).get(), nullptr, 0, &table_));
  }

  void write(const Changes& changes) override {
    while (!tryToWrite(changes)) {
      MDB_envinfo info;
      check(mdb_env_info(env_, &info));
      check(mdb_env_set_mapsize(env_, 2 * info.me_mapsize));
    }
  }

  void scan(std::string_view from, std::string_view to, const Visitor& each) override {
    const Transaction transaction = begin(MDB_RDONLY);
    const Cursor cursor = cursorIn(transaction);
    MDB_val key = valueOf(from), value;
    for (auto move = MDB_SET_RANGE; found(cursor, key, value, move) && textOf(key) < to; move = MDB_NEXT)
      if (!each(textOf(key), textOf(value))) return;
  }

  void close() noexcept override { mdb_env_close(std::exchange(env_, nullptr)); }

 private:
  using Transaction = std::unique_ptr<MDB_txn, void (*)(MDB_txn*)>;
  using Cursor = std::unique_ptr<MDB_cursor, void (*)(MDB_cursor*)>;
  struct MapIsFull {};

  bool tryToWrite(const Changes& changes) try {
    Transaction transaction = begin(0);
    for (const Range& range : changes.erased) {
      const Cursor cursor = cursorIn(transaction);
      MDB_val key = valueOf(range.from), value;
      for (; found(cursor, key, value, MDB_SET_RANGE) && textOf(key) < range.to; key = valueOf(range.from))
        check(mdb_cursor_del(cursor.get(), 0));
    }
    for (const auto& put : changes.puts) {
      MDB_val key = valueOf(put.first), value = valueOf(put.second);
      check(mdb_put(transaction.get(), table_, &key, &value, 0));
    }
    errno = 0;
    const int result = mdb_txn_commit(transaction.release());  // syncs
    check(result == EIO && errno != EIO ? ENOSPC : result);    // LMDB calls a short write EIO
    return true;
  } catch (const MapIsFull&) {
    return false;
  }

  Transaction begin(unsigned flags) {
    MDB_txn* transaction = nullptr;
    check(mdb_txn_begin(env_, nullptr, flags, &transaction));
    return {transaction, mdb_txn_abort};
  }
  Cursor cursorIn(const Transaction& transaction) {
    MDB_cursor* cursor = nullptr;
    check(mdb_cursor_open(transaction.get(), table_, &cursor));
    return {cursor, mdb_cursor_close};
  }
  static bool found(const Cursor& cursor, MDB_val& key, MDB_val& value, MDB_cursor_op move) {
    const int result = mdb_cursor_get(cursor.get(), &key, &value, move);
    if (result != MDB_NOTFOUND) check(result);
    return result == MDB_SUCCESS;
  }
  static MDB_val valueOf(std::string_view text) { return {text.size(), const_cast<char*>(text.data())}; }
  static std::string_view textOf(MDB_val value) { return {static_cast<char*>(value.mv_data), value.mv_size}; }

  // A positive result is an errno; by ENOSPC the SDK knows a full disk.
  static void check(int result) {
    if (result == MDB_SUCCESS) return;
    if (result == MDB_MAP_FULL) throw MapIsFull{};
    const bool damaged = result == MDB_CORRUPTED || result == MDB_PAGE_NOTFOUND || result == MDB_INVALID;
    throw clusterkit::Error(damaged ? CK_CORRUPT : CK_IO, std::string("LMDB: ") + mdb_strerror(result),
                            std::max(result, 0));
  }

  const std::size_t mapSize_;
  MDB_env* env_ = nullptr;
  MDB_dbi table_ = 0;
};

CK_KEY_VALUE_STORE(LmdbDatabase, "store-lmdb", "1.0", "Keeps log, vote and snapshots in LMDB");
