// `clusterkit kv export` and `kv import`.
#include <array>
#include <span>
#include <utility>
#include <vector>

#include "cli/common/answers.hpp"
#include "cli/common/input_file.hpp"
#include "cli/common/node_access.hpp"
#include "cli/common/pages.hpp"
#include "cli/common/spool.hpp"
#include "cli/output/progress.hpp"
#include "cli/output/words.hpp"
#include "cli/values/export_format.hpp"
#include "clients/cpp/client/value_json.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// These are well below the limits of a transaction, even if JSON escapes each byte as six.
constexpr std::size_t kValuesOfABatch = 128, kBytesOfABatch = 512 * 1024;

using Values = std::span<const ExportedValue>;

void putTogether(http::HttpClient& client, Values batch) {
  JsonText json;
  json.beginObject().key("then").beginArray();
  for (const ExportedValue& value : batch) {
    writeValueBytes(json.beginObject().field("put", value.key), value.bytes);
    if (!value.ttl.empty()) json.field("ttl", value.ttl);
    json.endObject();
  }
  checked(client.post("/v1/kv", json.endArray().endObject().text()));
}

void putAlone(http::HttpClient& client, const ExportedValue& value) {
  const std::string query = value.ttl.empty() ? "" : "?ttl=" + http::percentEncode(value.ttl);
  checked(client.put("/v1/kv/" + http::percentEncode(value.key) + query, value.bytes));
}

// Each record has a key, its bytes and its TTL. `done` is also up to date after an exception.
void putAll(http::HttpClient& client, const Spool& values, std::size_t& done) {
  Progress progress;
  std::vector<ExportedValue> batch;
  std::size_t bytes = 0;
  const auto putBatch = [&] {
    if (batch.empty()) return;
    progress.show("has imported " + std::to_string(done) + " of " + counted(values.size(), "value"), done,
                  values.size());
    batch.size() > 1 ? putTogether(client, batch) : putAlone(client, batch.front());
    done += batch.size();
    batch.clear();
    bytes = 0;
  };
  values.forEach([&](Spool::Record fields) {
    ExportedValue value{std::string(fields[0]), std::string(fields[1]), std::string(fields[2])};
    const std::size_t size = value.key.size() + value.bytes.size();
    if (batch.size() == kValuesOfABatch || bytes + size > kBytesOfABatch) putBatch();
    batch.push_back(std::move(value));
    bytes += size;
  });
  putBatch();
}

}  // namespace

// The export is streamed page by page, so its size does not matter. An export that was cut short is not valid
// JSON, and cannot be imported.
void kvExport(const Session& session, const Arguments& arguments) {
  const std::string target =
      "/v1/kv?limit=1000&values=true&prefix=" + http::percentEncode(arguments.word(0, ""));
  Progress progress;
  std::uint64_t count = 0;
  std::string held;  // The last entry waits here until it is known whether a comma follows.
  bool hasBegun = false;
  forEachPage(session.client, {target, "keys"}, [&](const std::vector<JsonBody>& page) {
    if (!std::exchange(hasBegun, true))
      session.out.json("[");
    else if (!session.out.terminal().present)
      progress.show("has exported " + counted(count, "value"));
    for (const JsonBody& entry : page) {
      if (count++ > 0) session.out.json("  " + held + ",");
      held = exportedJson(
          {entry.requiredText("key"), parseValueBytes(entry).value_or(""), entry.text("ttl").value_or("")});
    }
  });
  if (count > 0) session.out.json("  " + held);
  session.out.json("]");
}

// The whole file is checked before the first value is written. The spool keeps what was checked, because a
// pipe cannot be read twice, and a file may change.
void kvImport(const Session& session, const Arguments& arguments) {
  std::string file = arguments.word(0, "-");
  if (file.starts_with('@')) file.erase(0, 1);  // consul writes a file as @FILE.
  Spool values;
  std::size_t withFlags = 0;
  withInput(session, file, [&](std::istream& in) {
    withFlags = readExport(in, nameOfInput(file), arguments.value("--prefix").value_or(""),
                           [&values](const ExportedValue& value) {
                             values.add(std::array<std::string_view, 3>{value.key, value.bytes, value.ttl});
                           });
  });
  if (withFlags > 0)
    say("the flags of " + counted(withFlags, "value") + " are not imported: only Consul's API can set them");
  const auto reconnected = clientAfterInput(session);
  std::size_t done = 0;
  try {
    putAll(reconnected ? *reconnected : session.client, values, done);
  } catch (const std::runtime_error& error) {
    throw CommandFailed(1, "the import has stopped after " + std::to_string(done) + " of " +
                               counted(values.size(), "value") + ": " + error.what());
  }
  JsonText json;
  if (session.output == Output::Json)
    session.out.json(json.beginObject().field("imported", done).endObject().text());
  else
    session.out.line("imported " + counted(done, "value"));
}

}  // namespace clusterkit::cli
