// `clusterkit kv list`.
#include <algorithm>
#include <array>

#include "cli/common/pages.hpp"
#include "cli/common/spool.hpp"
#include "cli/output/printable.hpp"
#include "cli/output/words.hpp"
#include "cli/values/value_cells.hpp"
#include "clients/cpp/client/value_json.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// KeyTable collects the keys, because its columns and their widths depend on all of them. A pipe gets the
// columns that scripts rely on, followed by the values.
class KeyTable {
 public:
  KeyTable(const Session& session, bool withValues) : session_(session), withValues_(withValues) {}

  void add(const JsonBody& entry) {
    const std::string key = cell(entry, "key");
    if (session_.forPeople()) {
      withTtl_ = withTtl_ || entry.has("ttl");
      keyColumns_ = std::max(keyColumns_, columnsOf(printable(key)));
    }
    entries_.add(std::array<std::string_view, 5>{
        key, cell(entry, "version"), std::to_string(entry.requiredNumber("size")),
        withTtl_ ? cell(entry, "ttl") : "-", withValues_ ? parseValueBytes(entry).value_or("") : ""});
  }

  void print(const std::string& whenEmpty) const {
    std::vector<std::string> heading{std::string(kKeyHeading), "VERSION", "SIZE"};
    if (withTtl_) heading.emplace_back("TTL");
    if (withValues_) heading.emplace_back("VALUE");
    const auto rows = [this](const RowSink& take) {
      entries_.forEach([&](Spool::Record entry) { take(row(entry)); });
    };
    session_.out.table(heading, rows, whenEmpty);
  }

 private:
  enum Field : std::uint8_t { Key, Version, Size, Ttl, Value };
  static constexpr std::string_view kKeyHeading = "KEY";
  static constexpr std::size_t kColumnsBesideKey = 21, kTtlColumns = 8;

  Spans row(Spool::Record entry) const {
    const std::string size(entry[Size]);
    Spans cells{std::string(entry[Key]), std::string(entry[Version]),
                session_.forPeople() ? sizeSpan(std::stoull(size)) : Span(size)};
    if (withTtl_) cells.emplace_back(std::string(entry[Ttl]));
    const std::size_t before = keyColumns_ + kColumnsBesideKey + (withTtl_ ? kTtlColumns : 0);
    if (withValues_) cells.push_back(valueSpan(entry[Value], session_.out.terminal(), before));
    return cells;
  }

  const Session& session_;
  const bool withValues_;
  bool withTtl_ = false;
  std::size_t keyColumns_ = kKeyHeading.size();
  Spool entries_;
};

}  // namespace

void kvList(const Session& session, const Arguments& arguments) {
  const std::string prefix = arguments.word(0, "");
  const bool withValues = arguments.has("--values");
  const PagedList keys{"/v1/kv?limit=1000&prefix=" + http::percentEncode(prefix) +
                           (withValues ? "&values=true" : "") +
                           (arguments.has("--consul") ? "&space=consul" : ""),
                       "keys"};
  if (session.output == Output::Json) return printPagesAsJson(session, keys);
  KeyTable table(session, withValues);
  forEachPage(session.client, keys, [&table](const std::vector<JsonBody>& page) {
    for (const JsonBody& entry : page) table.add(entry);
  });
  table.print(prefix.empty() ? "no keys" : "no key begins with '" + prefix + "'");
}

}  // namespace clusterkit::cli
