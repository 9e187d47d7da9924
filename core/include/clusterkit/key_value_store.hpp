// The C++ SDK for a storage plugin with four functions. Derive a class from KeyValueDatabase
// (key_value/database.hpp), and export it with CK_KEY_VALUE_STORE(Class, "id", "version", "summary"). The SDK
// implements the rest of store.h, and keeps its files in <data_dir>/store-<id>.
//
// The class may have a constructor that takes `const clusterkit::Setup&`, and options of its own:
//   static constexpr ck_option options[] = {clusterkit::option("cache", ...), clusterkit::endOfOptions};
// The option names queue_limit, high_water_sync and space_retry are reserved.
#pragma once

#include <algorithm>
#include <array>
#include <clusterkit/key_value/database.hpp>
#include <clusterkit/key_value/database_store.hpp>
#include <memory>
#include <string_view>
#include <type_traits>

#include "store.hpp"
#include "store_names.h"

namespace clusterkit::key_value {

constexpr std::size_t lengthOf(const ck_option* options) {
  std::size_t length = 0;
  while (options[length].name != nullptr) ++length;
  return length;
}

// Returns the database's options, followed by the SDK's options and the terminator.
template <class Database>
constexpr auto allOptionsOf() {
  constexpr const ck_option* own = [] {
    if constexpr (requires { Database::options; })
      return static_cast<const ck_option*>(Database::options);
    else
      return &endOfOptions;
  }();
  constexpr std::size_t common = lengthOf(DatabaseStore::options);
  std::array<ck_option, lengthOf(own) + common + 1> all{};
  std::copy_n(DatabaseStore::options, common, std::copy_n(own, lengthOf(own), all.begin()));
  return all;
}

template <class Database, const char* Id>
class StoreOn : public DatabaseStore {
  static constexpr auto allOptions = allOptionsOf<Database>();

 public:
  static constexpr const ck_option* options = allOptions.data();

  explicit StoreOn(const Setup& setup) : DatabaseStore(setup, Id, makeDatabase(setup)) {}

  static const void* extension(const char* wanted) {
    static constexpr ck_store_names_1 names{sizeof(ck_store_names_1), 0, list};
    return std::string_view(wanted) == CK_STORE_NAMES ? &names : nullptr;
  }

 private:
  static std::unique_ptr<KeyValueDatabase> makeDatabase([[maybe_unused]] const Setup& setup) {
    if constexpr (std::is_constructible_v<Database, const Setup&>)
      return std::make_unique<Database>(setup);
    else
      return std::make_unique<Database>();
  }
  static void list(void* self, ck_token token) noexcept {
    sdk::guardedAsync<sdk::AfterThrow::poison, StoreOn>(self, token,
                                                        [&](StoreOn& store) { store.listNames(token); });
  }
};

}  // namespace clusterkit::key_value

#define CK_KEY_VALUE_STORE(Class, id, version, summary)                                \
  static constexpr char ck_id_of_this_file[] = id;                                     \
  using CkStoreOfThisFile = clusterkit::key_value::StoreOn<Class, ck_id_of_this_file>; \
  CK_STORE(CkStoreOfThisFile, id, version, summary, 0)
