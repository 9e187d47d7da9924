// What the author of a store writes: an ordered key-value database with four blocking calls.
#pragma once

#include <clusterkit/plugin.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

// All four functions are called on one thread, the store's own, and never inside each other. Keys have 1 to
// 256 bytes and are ordered as by memcmp; the end of a range may have one byte more. A value is as large as a
// log entry, or 256 KiB, and a few bytes.
//
// A function reports a failure by throwing clusterkit::Error:
//   CK_NO_SPACE  the disk is full; the os_errno ENOSPC or EDQUOT says the same. `write` is tried again later,
//                and `scan` must work meanwhile. It does no harm if the write has taken effect after all.
//   CK_CORRUPT   the database's own files are damaged. At the start the node refuses them, and says what to do.
//   any other    from `write`: the node ends, and only `close` is called. From `scan`: that read fails.
class KeyValueDatabase {
 public:
  struct Range {  // from <= key < to; never empty
    std::string from, to;
  };
  struct Changes {
    std::vector<Range> erased;                             // first these, whether they hold keys or not
    std::map<std::string, std::string, std::less<>> puts;  // then these
  };
  // False ends the scan. The bytes are borrowed until it returns. It does not throw.
  using Visitor = std::function<bool(std::string_view key, std::string_view value)>;

  virtual ~KeyValueDatabase() = default;

  // Opens the database, or makes an empty one. The folder exists, is the database's alone, and is locked.
  virtual void open(const std::filesystem::path& folder) = 0;
  // All or nothing, also in a crash, and safe from a power loss when it returns.
  virtual void write(const Changes& changes) = 0;
  // Calls `each` for every key with from <= key < to, in rising order.
  virtual void scan(std::string_view from, std::string_view to, const Visitor& each) = 0;
  // Follows every `open`, also one that has thrown.
  virtual void close() noexcept = 0;
};

}  // namespace clusterkit
