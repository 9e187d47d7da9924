#include "api/values/watch_cursor.hpp"

#include <vector>

#include "base/siphash.hpp"
#include "base/text.hpp"
#include "http/common/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

// The mark only detects a client's mistake. Access is checked against the keys of the request.
std::string markOf(const WatchedKeys& keys) {
  return hex64(sipHash(HashSeed{keys.isPrefix ? 1U : 0U}, keys.text)).substr(0, 8);
}

}  // namespace

// The format is CLUSTER.EVENT.MARK. Until `synced`, ".p" and the last key in hex follow.
std::string textOf(const WatchCursor& cursor, const WatchedKeys& keys) {
  std::string text =
      hex64(cursor.cluster.value) + "." + std::to_string(cursor.last.value) + "." + markOf(keys);
  return cursor.synced ? text : text + ".p" + hexOfBytes(cursor.given);
}

WatchCursor parseWatchCursor(std::string_view text, const WatchedKeys& keys) {
  std::vector<std::string> parts = splitTrimmed(text, '.');
  const bool synced = parts.size() == 3;
  const bool whole = synced || (parts.size() == 4 && parts[3].starts_with('p'));
  parts.resize(4, "p");
  const auto cluster = parseHex64(parts[0]);
  const auto last = parseDecimal(parts[1]);
  const auto given = whole ? bytesOfHex(std::string_view(parts[3]).substr(1)) : std::nullopt;
  if (!cluster || !last || !given)
    refuseRequest("the cursor " + inQuotes(text) + " was not issued by a watch; start without a cursor");
  if (parts[2] != markOf(keys) || (!given->empty() && !keys.covers(*given)))
    refuseRequest("this cursor belongs to a watch of another key or prefix; start without a cursor");
  return {ClusterId(*cluster), EventSeq(*last), synced, *given};
}

}  // namespace clusterkit::http
