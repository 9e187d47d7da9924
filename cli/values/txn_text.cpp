#include "cli/values/txn_text.hpp"

#include <algorithm>
#include <vector>

#include "base/json_body.hpp"
#include "base/text.hpp"
#include "base/text_encoding.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "cli/arguments/arguments.hpp"
#include "cli/common/commands.hpp"
#include "clients/cpp/client/value_json.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr const char* kConditionsAllowed =
    R"(allowed are mod("KEY") = "VERSION", create("KEY") = "0" for an absent value, and create("KEY") > "0")";

// Removes a quoted string with JSON's escapes from the front of `rest`, and returns its content.
std::string takeQuoted(std::string_view& rest) {
  std::size_t end = 1;
  while (end < rest.size() && rest[end] != '"') end += rest[end] == '\\' ? 2U : 1U;
  if (end >= rest.size()) throw UsageError("a quotation mark is missing");
  const std::string quoted(rest.substr(0, end + 1));
  rest.remove_prefix(end + 1);
  try {
    return JsonBody("{\"text\":" + quoted + "}").text("text").value_or("");
  } catch (const JsonError&) {
    throw UsageError("allowed between quotation marks is UTF-8 with the escapes of JSON");
  }
}

// Splits at spaces, tabs and the characters of `ends`, and drops these separators.
std::vector<std::string> wordsOfLine(std::string_view rest, const std::string& ends = {}) {
  const std::string separators = " \t" + ends;
  std::vector<std::string> words;
  for (;;) {
    rest.remove_prefix(std::min(rest.find_first_not_of(separators), rest.size()));
    if (rest.empty()) return words;
    if (rest.front() == '"') {
      words.push_back(takeQuoted(rest));
    } else {
      words.emplace_back(rest.substr(0, rest.find_first_of(separators)));
      rest.remove_prefix(words.back().size());
    }
  }
}

// JSON would turn bytes that are not UTF-8 into a different key.
const std::string& checkedKey(const std::string& key) {
  if (!isUtf8(key)) throw UsageError("the key " + inQuotes(key) + " is not valid UTF-8");
  return key;
}

// Our version is what etcd calls the revision of the last change. etcd's other numbers can only be used to
// test whether a key exists.
void addCondition(JsonText& json, std::string_view line) {
  const std::vector<std::string> words = wordsOfLine(line, "()");
  const auto number = words.size() == 4 ? http::parseDecimal(words[3]) : std::nullopt;
  if (!number) throw UsageError(kConditionsAllowed);
  const bool ofChange = words[0] == "mod" || words[0] == "m";
  const bool known =
      ofChange || words[0] == "create" || words[0] == "c" || words[0] == "version" || words[0] == "ver";
  if (known && words[2] == "=" && (ofChange || *number == 0))
    json.beginObject().field("key", checkedKey(words[1])).field("version", *number).endObject();
  else if (known && (words[2] == ">" || words[2] == "!=") && *number == 0)
    json.beginObject().field("key", checkedKey(words[1])).flag("exists", true).endObject();
  else
    throw UsageError(kConditionsAllowed);
}

void addOperation(JsonText& json, std::string_view line) {
  std::vector<std::string> words = wordsOfLine(line);
  const std::string verb = words.front();
  words.erase(words.begin());
  json.beginObject();
  if (verb == "put") {
    const Arguments put("txn: put", "KEY VALUE [--ttl TIME]", Words::Any, words);
    const auto ttl = put.value("--ttl");
    if (ttl && !parseDuration(*ttl))
      throw UsageError("--ttl " + inQuotes(*ttl) + ": expected a time such as 30s or 2m");
    writeValueBytes(json.field("put", checkedKey(put.word(0))), put.word(1));
    if (ttl) json.field("ttl", *ttl);
  } else if (verb == "del" || verb == "delete") {
    const Arguments del("txn: del", "KEY [--prefix]", Words::Any, words);
    if (del.word(0).empty()) throw UsageError("the key is empty");
    json.field(del.has("--prefix") ? "delete_prefix" : "delete", checkedKey(del.word(0)));
  } else if (verb == "get") {
    json.field("get", checkedKey(Arguments("txn: get", "KEY", Words::Any, words).word(0)));
  } else {
    throw UsageError(inQuotes(verb) + " is not an operation: expected put, del or get");
  }
  json.endObject();
}

}  // namespace

std::string parseTransaction(std::string_view text, const std::string& name) {
  const std::string whole = withoutUtf8Mark(text);
  if (trimmed(whole).starts_with('{')) return whole;  // The node validates it.
  if (trimmed(whole).empty()) throw UsageError(name + " has no transaction; see clusterkit help txn");
  enum class Part : std::uint8_t { Conditions, Operations, Otherwise } part = Part::Conditions;
  JsonText conditions, operations;
  conditions.beginArray();
  operations.beginArray();
  std::size_t number = 0;
  for (const std::string& line : splitTrimmed(whole, '\n')) {
    ++number;
    try {
      const bool isCondition = line.find('(') < line.find(' ');
      if (line.empty())
        part = part == Part::Conditions ? Part::Operations : Part::Otherwise;
      else if (part == Part::Otherwise)
        throw UsageError(
            "a transaction has no operations for the case that a condition fails; the exit code is 1 then");
      else if (part == Part::Conditions && isCondition)
        addCondition(conditions, line);
      else {
        part = Part::Operations;
        addOperation(operations, line);
      }
    } catch (const UsageError& error) {
      throw UsageError(name + ", line " + std::to_string(number) + ": " + error.what());
    }
  }
  return R"({"if":)" + conditions.endArray().take() + R"(,"then":)" + operations.endArray().take() + "}";
}

}  // namespace clusterkit::cli
