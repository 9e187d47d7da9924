// A durable store other than the default one: README.md.
#include <clusterkit/store_names.h>

#include <clusterkit/store.hpp>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "sqlite_store.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using sqlite::SqliteStore;

constexpr bool kLoose = std::string_view(STORE_ID) == "loose";

// Makes its folder when it is created, as many stores do.
struct Place {
  explicit Place(const Config& config, const ck_config& inner) : folder(config.str("path")), asConfig(inner) {
    const fs::path dataDir = config.dataDir();
    if (folder.empty()) folder = dataDir / (kLoose ? "tables" : "store-" STORE_ID);
    fs::create_directories(folder);
    if (kLoose) std::ofstream(dataDir / "tables.version") << "1\n";
    if (!fs::exists(folder / "password")) std::ofstream(folder / "password") << config.str("password");
    std::string password;
    std::ifstream(folder / "password") >> password;
    if (password != config.str("password")) throw Error(CK_DENIED, "the password is wrong");
    asConfig.data_dir = folder.c_str();
  }

  fs::path folder;
  ck_config asConfig;
};

// The options of the default store, as far as it needs them.
constexpr ck_config kInner{sizeof(ck_config),
                           0,
                           nullptr,
                           "store",
                           "",
                           [](void*, const char*) noexcept { return "full"; },
                           [](void*, const char* name) noexcept -> std::int64_t {
                             return std::string_view(name) == "checkpoint_pages" ? 8000 : 32'000'000;
                           },
                           nullptr,
                           nullptr};

class OtherStore : Place, public SqliteStore {
 public:
  static constexpr ck_option options[] = {
      option("path", CK_TYPE_PATH, nullptr, "the folder of its files"),
      option("password", CK_TYPE_SECRET, nullptr, "must be that of the first start"),
      choiceOption("fault", "none|drops_hard_state|wrong_term|stalls", "none", "what it does wrong"),
      endOfOptions};

  explicit OtherStore(const Setup& setup)
      : Place(setup.config, kInner),
        SqliteStore(Setup{setup.host, Config(&asConfig)}),
        fault_(setup.config.str("fault")) {}

  static const void* extension(const char* wanted) {
    static constexpr ck_store_names_1 names{
        sizeof(ck_store_names_1), 0, [](void* self, ck_token token) noexcept {
          sdk::guardedAsync<sdk::AfterThrow::poison, OtherStore>(
              self, token, [&](OtherStore& store) { store.listNames(token); });
        }};
    return !kLoose && std::string_view(wanted) == CK_STORE_NAMES ? &names : nullptr;
  }

  ck_status submit(const ck_store_batch& batch, std::uint64_t seq) override {
    if (fault_ == "stalls") return CK_AGAIN;
    ck_store_batch changed = batch;
    if (fault_ == "drops_hard_state") changed.hard = nullptr;
    std::vector<ck_log_entry> entries(batch.entries, batch.entries + batch.entry_count);
    for (ck_log_entry& entry : entries)
      if (fault_ == "wrong_term" && entry.index == 3) entry.term += 5;
    changed.entries = entries.data();
    return SqliteStore::submit(changed, seq);
  }

 private:
  const std::string fault_;
};

}  // namespace
}  // namespace clusterkit::test

using clusterkit::test::OtherStore;

CK_STORE(OtherStore, STORE_ID, "1.0.0", "the default store under another id", 0);
