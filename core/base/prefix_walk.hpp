// Finds the keys of an ordered map that are prefixes of a text.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace clusterkit {

// Calls `use` with one entry of `map` for each key that `text` begins with, the longest key first. `use` may
// erase entries. Each step shortens `text` to what it shares with the nearest key below it, and so skips the
// keys that do not match.
template <class Map, class Use>
void forEachPrefixOf(std::string_view text, Map& map, const Use& use) {
  for (auto at = map.upper_bound(text); at != map.begin(); at = map.upper_bound(text)) {
    const std::string_view key = (--at)->first;
    auto shared = static_cast<std::size_t>(std::ranges::mismatch(key, text).in1 - key.begin());
    if (shared == key.size()) {
      use(*at);
      if (shared == 0) return;
      --shared;
    }
    text = text.substr(0, shared);
  }
}

}  // namespace clusterkit
