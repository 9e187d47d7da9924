// The format of the files in this directory: each record follows its length, which is four bytes,
// little-endian.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::formats {

inline void appendRecord(std::string& list, std::string_view record) {
  for (int shift = 0; shift < 32; shift += 8) list += static_cast<char>(record.size() >> shift & 0xff);
  list += record;
}

// Splits a list into its records. Throws std::runtime_error if it ends within one.
inline std::vector<std::string> recordsOf(std::string_view list) {
  std::vector<std::string> records;
  while (!list.empty()) {
    if (list.size() < 4) throw std::runtime_error("a list of records ends within a length");
    std::size_t size = 0;
    for (int i = 3; i >= 0; --i)
      size = size << 8 | static_cast<unsigned char>(list[static_cast<std::size_t>(i)]);
    list.remove_prefix(4);
    if (list.size() < size) throw std::runtime_error("a list of records ends within a record");
    records.emplace_back(list.substr(0, size));
    list.remove_prefix(size);
  }
  return records;
}

}  // namespace clusterkit::formats
