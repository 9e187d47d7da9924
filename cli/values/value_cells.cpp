#include "cli/values/value_cells.hpp"

#include <algorithm>

#include "cli/output/printable.hpp"
#include "cli/output/words.hpp"
#include "clients/cpp/client/value_json.hpp"

namespace clusterkit::cli {

Span valueSpan(const JsonBody& entry, const Terminal& terminal, std::size_t columnsBefore) {
  return valueSpan(parseValueBytes(entry).value_or(""), terminal, columnsBefore);
}

Span valueSpan(std::string_view bytes, const Terminal& terminal, std::size_t columnsBefore) {
  constexpr std::size_t kMinColumns = 20, kMaxBytesPerColumn = 8;
  if (!terminal.present) return std::string(bytes);
  if (bytes.empty()) return {"(empty)", Tone::Faint};
  if (!isUtf8(bytes)) return {"(" + sizeInWords(bytes.size()) + " of binary data)", Tone::Faint};
  const std::size_t room = std::max(terminal.columns, columnsBefore + kMinColumns) - columnsBefore;
  return cutToColumns(printable(cutUtf8(bytes, room * kMaxBytesPerColumn)), room);
}

}  // namespace clusterkit::cli
