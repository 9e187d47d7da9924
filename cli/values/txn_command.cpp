// `clusterkit txn`: several changes of values, all or nothing.
#include "cli/common/answers.hpp"
#include "cli/common/input_file.hpp"
#include "cli/common/node_access.hpp"
#include "cli/values/txn_text.hpp"
#include "cli/values/value_cells.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kColumnsBeforeResult = 40;

Spans rowOfResult(const JsonBody& result, const Terminal& terminal) {
  if (result.has("prefix"))
    return {"delete", cell(result, "prefix") + "*", "-", cell(result, "deleted") + " deleted"};
  const std::string key = cell(result, "key");
  if (result.has("deleted")) return {"delete", key, "-", cell(result, "deleted") + " deleted"};
  if (result.number("version") == 0U) return {"get", key, "-", {"(no value)", Tone::Faint}};
  if (!result.has("value") && !result.has("value_base64")) return {"put", key, cell(result, "version")};
  return {"get", key, cell(result, "version"), valueSpan(result, terminal, kColumnsBeforeResult)};
}

}  // namespace

void transact(const Session& session, const Arguments& arguments) {
  const std::string file = arguments.word(0, "-");
  const std::string request = parseTransaction(readInput(session, file), nameOfInput(file));
  const auto reconnected = clientAfterInput(session);
  const auto done =
      shown(session, checked((reconnected ? *reconnected : session.client).post("/v1/kv", request)));
  if (!done) return;
  Table table({"DONE", "KEY", "VERSION", "RESULT"});
  for (const JsonBody& result : listIn(*done, "results"))
    table.add(rowOfResult(result, session.out.terminal()));
  session.out.table(table, "the conditions hold");
}

}  // namespace clusterkit::cli
