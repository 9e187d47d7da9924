#include "api/common/map_cursor.hpp"

#include "api/common/api_answers.hpp"
#include "base/text.hpp"

namespace clusterkit::http {

std::string MapCursor::text() const {
  return hex64(cluster.value) + "-" + std::to_string(index.value) + "-" + hex64(nodes);
}

std::optional<MapCursor> parseMapCursor(const Query& query) {
  const auto since = query.text("since");
  if (!since) return std::nullopt;
  const std::string_view all = *since;
  const std::size_t first = all.find('-'), last = all.rfind('-');
  if (first != last) {
    const auto cluster = parseHex64(all.substr(0, first)), nodes = parseHex64(all.substr(last + 1));
    const auto index = parseDecimal(all.substr(first + 1, last - first - 1));
    if (cluster && index && nodes) return MapCursor{ClusterId(*cluster), LogIndex(*index), *nodes};
  }
  refuseRequest("since must be the cursor of an earlier response, it is " + inQuotes(all));
}

void refuseCursorAhead() {
  throw RequestError(ErrorCode::notReady, "this node has not reached the cursor yet; try another node");
}

}  // namespace clusterkit::http
