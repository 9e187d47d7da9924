// Reads and removes single letters of one file of dead letters, at a cost that does not depend on its size.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

// LetterIndex knows where each line of the file is. It reads the file on first use, and again if anybody else
// has changed it. A missing file is empty, and a last line without an end is no letter.
//
// A removed letter is overwritten with spaces, including its line end, so the file stays valid JSON lines.
// The file is rewritten when it is small or half of it is spaces.
//
// All calls block, and throw std::system_error. The class is not thread-safe.
class LetterIndex {
 public:
  explicit LetterIndex(std::filesystem::path file) : file_(std::move(file)) {}

  const std::filesystem::path& file() const { return file_; }
  std::uint64_t count();
  // Returns up to `limit` lines, the newest first, after skipping the newest `offset`.
  std::vector<std::string> newest(std::uint64_t offset, std::uint64_t limit);
  // Returns the first event from `seq` on that has a line. A damaged line counts as event 0.
  std::optional<EventSeq> firstFrom(EventSeq seq);
  // Returns the newest line about this event, or an empty string.
  std::string find(EventSeq seq);
  // Removes all lines about this event. That is durable when the call returns.
  void erase(EventSeq seq);
  // Frees the space of removed letters.
  void compact();

  // A writer spares the index a scan: if isCurrent() before it appends `line`, it then calls appended().
  bool isCurrent() const { return scanned_ && version_ == versionOnDisk(); }
  void appended(std::string_view line);

 private:
  struct Line {
    std::uint64_t offset, size;  // The size includes the line end. It is 0 once the letter is removed.
  };
  using Version = std::array<std::int64_t, 4>;  // It consists of the inode, the size and the change time.

  Version versionOnDisk() const;
  void refresh();
  void add(std::string_view line);
  void blank(const Line& line) const;
  void rewrite();

  const std::filesystem::path file_;
  bool scanned_ = false;
  Version version_{};
  std::vector<Line> lines_;
  std::multimap<EventSeq, std::size_t> bySeq_;  // Each letter has an entry, with 0 for a damaged one.
  std::uint64_t end_ = 0, liveBytes_ = 0;
};

}  // namespace clusterkit
