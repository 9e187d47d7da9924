// The high-water mark: a copy, outside the database, of what the last acknowledged transaction left behind.
// Many databases drop the end of a damaged write-ahead log without a word. A database that falls short of the
// mark has lost acknowledged work.
//
// The file has two slots of 512 bytes, written in turn, so that a torn write leaves the one before. The mark
// goes to the page cache before each acknowledgement and is synced later: a second sync for each commit would
// halve the rate.
#pragma once

#include <clusterkit/key_value/files.hpp>
#include <clusterkit/key_value/records.hpp>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace clusterkit::key_value {

struct Mark {
  std::uint64_t step = 0;   // 0: the store has never been opened to the end
  std::uint64_t index = 0;  // the end of the log or the snapshot; in a repair, the end that it must reach
  ck_hard_state hard{};
  std::uint64_t valueSum = 0;
};

class HighWater {
 public:
  struct Found {
    std::optional<Mark> mark;  // nothing: the file is missing, or no slot can be read
    bool slotDamaged = false;
  };

  explicit HighWater(std::filesystem::path path) : path_(std::move(path)) {}

  Found read() const {
    Found found;
    if (!std::filesystem::exists(path_)) return found;
    std::string bytes = File(path_, O_RDONLY).read(2 * slotBytes);
    bytes.resize(2 * slotBytes);
    for (const std::size_t offset : {std::size_t{0}, slotBytes}) {
      const std::optional<Mark> mark = markIn(std::string_view(bytes).substr(offset, usedBytes));
      if (!mark)
        found.slotDamaged = true;
      else if (!found.mark || mark->step > found.mark->step)
        found.mark = mark;
    }
    return found;
  }

  // Replaces the file in one durable step, so a file that cannot be read always means damage.
  void create(const Mark& mark) {
    std::string slot = slotOf(mark);
    slot.resize(slotBytes);
    const std::filesystem::path unfinished = path_.string() + ".tmp";
    File file(unfinished, O_WRONLY | O_CREAT | O_TRUNC);
    file.write(0, slot + slot);
    file.syncData();
    if (std::rename(unfinished.c_str(), path_.c_str()) != 0) throwErrno("rename", unfinished);
    syncFolder(path_.parent_path());
    file_.emplace(path_, O_WRONLY);
  }

  // Only after create.
  void write(const Mark& mark) {
    file().write(nextOffset_, slotOf(mark));
    nextOffset_ = slotBytes - nextOffset_;
    synced_ = false;
  }
  bool synced() const { return synced_; }
  void sync() {
    file().syncData();
    synced_ = true;
  }
  void close() noexcept { file_.reset(); }

 private:
  static constexpr std::size_t slotBytes = 512, usedBytes = 7 * numberBytes;
  static constexpr std::string_view sealedAs = "high-water";

  static std::string slotOf(const Mark& m) {
    std::string bytes = encode({m.step, m.index, m.hard.term, m.hard.voted_for, m.hard.commit, m.valueSum});
    seal(sealedAs, bytes);
    return bytes;
  }
  static std::optional<Mark> markIn(std::string_view slot) {
    auto record = unseal(sealedAs, slot);
    Mark m;
    if (!record || !decode(record->bytes,
                           {&m.step, &m.index, &m.hard.term, &m.hard.voted_for, &m.hard.commit, &m.valueSum}))
      return std::nullopt;
    return m;
  }
  File& file() {
    if (!file_) throw Error(CK_INTERNAL, path_.string() + " is not open");
    return *file_;
  }

  const std::filesystem::path path_;
  std::optional<File> file_;
  std::size_t nextOffset_ = 0;
  bool synced_ = true;
};

}  // namespace clusterkit::key_value
