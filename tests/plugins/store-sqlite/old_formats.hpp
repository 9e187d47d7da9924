// Builds store directories of the formats 3 to 5, which the plugin reads but does not write. The store must
// be closed for all of these functions.
#pragma once

#include <cstdint>
#include <filesystem>

namespace clusterkit::sqlite {

// Describes how a log is laid out in format 3. The rows begin at index 1, so compacted entries leave waste.
struct RowLayout {
  std::uint64_t entriesPerRow = 1;
  // This many of the last rows are one transaction each, and remain in the WAL as after a kill.
  std::uint64_t rowsInWal = 0;
};

// Gives a directory of format 6 the same content in `format`. In format 4, every frame stays where it is, and
// so do the bytes outside of the frames.
void rewriteInFormat(const std::filesystem::path& store, int format, RowLayout layout = {});

// Adds the beginning of a transaction that was never acknowledged.
void addTornTail(const std::filesystem::path& store, int format);

}  // namespace clusterkit::sqlite
