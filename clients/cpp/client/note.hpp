// The library and the CLI send the note of a report, and the reason of a maintenance, in the URL.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/utf8.hpp"
#include "http/common/query.hpp"

namespace clusterkit {

// Returns the first 2 KiB of `note` in whole characters, percent-encoded. That takes up to 6 KiB, which
// leaves space for the longest names and IDs in the request line of 8 KiB that nginx accepts by default.
inline std::string encodeNote(std::string_view note) {
  constexpr std::size_t kMaxNoteBytes = 2048;
  return http::percentEncode(cutUtf8(note, kMaxNoteBytes));
}

}  // namespace clusterkit
