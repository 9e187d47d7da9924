// The interface that a storage plugin implements: an ordered key-value database with four blocking calls.
#pragma once

#include <clusterkit/plugin.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

// All four functions are called on the store's thread, and calls are never nested. Keys have 1 to 256 bytes
// and are ordered as by memcmp; the end of a range may be one byte longer. A value holds a log entry or up to
// 256 KiB, plus a few bytes.
//
// A function reports a failure by throwing clusterkit::Error:
//   CK_NO_SPACE  the disk is full; the os_errno ENOSPC or EDQUOT means the same. `write` is retried later,
//                and `scan` must work meanwhile. It does no harm if the write has taken effect after all.
//   CK_CORRUPT   the database's own files are damaged. At startup the node refuses them
//                and prints the remedy.
//   any other    from `write`: the node stops, and only `close` is called. From `scan`: that read fails.
class KeyValueDatabase {
 public:
  struct Range {  // from <= key < to; never empty
    std::string from, to;
  };
  struct Changes {
    std::vector<Range> erased;                             // erased first; may contain no keys
    std::map<std::string, std::string, std::less<>> puts;  // written after the erasures
  };
  // Returns false to end the scan. The views are valid only during the call. A visitor does not throw.
  using Visitor = std::function<bool(std::string_view key, std::string_view value)>;

  virtual ~KeyValueDatabase() = default;

  // Opens the database, or creates an empty one. The directory exists, is locked, and belongs to the
  // database.
  virtual void open(const std::filesystem::path& folder) = 0;
  // Applies the changes atomically, even in a crash. When the call returns, they must survive a power loss.
  virtual void write(const Changes& changes) = 0;
  // Calls `each` for every key with from <= key < to, in ascending order.
  virtual void scan(std::string_view from, std::string_view to, const Visitor& each) = 0;
  // Closes the database. It is called after every `open`, even one that threw.
  virtual void close() noexcept = 0;
};

}  // namespace clusterkit
