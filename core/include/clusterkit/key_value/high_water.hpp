// The high-water mark records, outside the database, the state after the last acknowledged transaction. Many
// databases silently drop the tail of a damaged write-ahead log. A database that is behind the mark has lost
// acknowledged writes.
//
// The file has two slots of 512 bytes that are written alternately, so a torn write leaves the previous mark
// intact. The mark is written to the page cache before each acknowledgement and synced later, because a
// second sync per commit would halve the throughput.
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
  std::uint64_t step = 0;  // the transaction's number; 0 if no open has ever completed
  // the last index of the log or snapshot; during a repair, the index to reach
  std::uint64_t index = 0;
  ck_hard_state hard{};
  std::uint64_t valueSum = 0;
};

class HighWater {
 public:
  struct Found {
    std::optional<Mark> mark;  // nullopt if the file is missing or no slot is readable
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

  // Writes the mark without syncing it. create() must have been called.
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
