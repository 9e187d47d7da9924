// `clusterkit kv export` and `kv import`.
#include <algorithm>
#include <span>
#include <utility>

#include "cli/common/answers.hpp"
#include "cli/common/input_file.hpp"
#include "cli/common/node_access.hpp"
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

Values firstBatchOf(Values values) {
  std::size_t count = 1, bytes = values[0].key.size() + values[0].bytes.size();
  for (; count < std::min(values.size(), kValuesOfABatch); ++count) {
    bytes += values[count].key.size() + values[count].bytes.size();
    if (bytes > kBytesOfABatch) break;
  }
  return values.first(count);
}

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

// `done` is also up to date after an exception.
void putAll(http::HttpClient& client, Values values, std::size_t& done) {
  Progress progress;
  while (done < values.size()) {
    progress.show("has imported " + std::to_string(done) + " of " + counted(values.size(), "value"), done,
                  values.size());
    const Values batch = firstBatchOf(values.subspan(done));
    if (batch.size() > 1) {
      putTogether(client, batch);
      done += batch.size();
      continue;
    }
    const ExportedValue& one = batch.front();
    checked(client.put("/v1/kv/" + http::percentEncode(one.key) +
                           (one.ttl.empty() ? "" : "?ttl=" + http::percentEncode(one.ttl)),
                       one.bytes));
    ++done;
  }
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
  for (std::string after;;) {
    const JsonBody page = answerIn(checked(session.client.get(target + after)));
    if (after.empty()) session.out.json("[");
    for (const JsonBody& entry : listIn(page, "keys")) {
      if (count++ > 0) session.out.json("  " + held + ",");
      held = exportedJson(
          {entry.requiredText("key"), parseValueBytes(entry).value_or(""), entry.text("ttl").value_or("")});
    }
    if (page.flag("has_more") != true) break;
    if (!session.out.terminal().present) progress.show("has exported " + counted(count, "value"));
    after = "&after=" + http::percentEncode(page.requiredText("next_after"));
  }
  if (count > 0) session.out.json("  " + held);
  session.out.json("]");
}

// The whole file is checked before the first value is written.
void kvImport(const Session& session, const Arguments& arguments) {
  std::string file = arguments.word(0, "-");
  if (file.starts_with('@')) file.erase(0, 1);  // consul writes a file as @FILE.
  const Export all =
      parseExport(readInput(session, file), nameOfInput(file), arguments.value("--prefix").value_or(""));
  if (all.withFlags > 0)
    say("the flags of " + counted(all.withFlags, "value") +
        " are not imported: only Consul's API can set them");
  const auto reconnected = clientAfterInput(session);
  std::size_t done = 0;
  try {
    putAll(reconnected ? *reconnected : session.client, all.values, done);
  } catch (const std::runtime_error& error) {
    throw CommandFailed(1, "the import has stopped after " + std::to_string(done) + " of " +
                               counted(all.values.size(), "value") + ": " + error.what());
  }
  JsonText json;
  if (session.output == Output::Json)
    session.out.json(json.beginObject().field("imported", done).endObject().text());
  else
    session.out.line("imported " + counted(done, "value"));
}

}  // namespace clusterkit::cli
