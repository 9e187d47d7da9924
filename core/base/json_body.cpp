#include "base/json_body.hpp"

#include <Poco/Exception.h>
#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/ParseHandler.h>
#include <Poco/JSON/Parser.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace clusterkit {
namespace {

// Walks through a text that was refused, because Poco's parser does not say where the error is. A function
// that returns false has stopped at the error.
class SyntaxScanner {
 public:
  explicit SyntaxScanner(std::string_view text) : rest_(text) {}

  std::size_t bytesLeft() const { return rest_.size(); }
  // Returns what is expected at the first error, or an empty string.
  std::string scan() {
    std::string closers;
    do {
      if (closers.ends_with('}')) {
        if (!token('"')) return "a field name in double quotes";
        if (!restOfString()) return kRestOfString;
        if (!token(':')) return "':'";
      }
      if (const char closer = token('{') ? '}' : token('[') ? ']' : ' '; closer != ' ') {
        closers += closer;
        if (!token(closer)) continue;
        closers.pop_back();
      } else if (token('"')) {
        if (!restOfString()) return kRestOfString;
      } else if (!word("true") && !word("false") && !word("null") && !number()) {
        return "a value";
      }
      while (!closers.empty() && token(closers.back())) closers.pop_back();
      if (!closers.empty() && !token(',')) return std::string("',' or '") + closers.back() + "'";
    } while (!closers.empty());
    skip(kBlanks);
    return rest_.empty() ? "" : "the end of the text";
  }

 private:
  static constexpr const char* kRestOfString = "a closing quote, a printable character or a valid escape";
  static constexpr std::string_view kBlanks = " \t\r\n", kDecimal = "0123456789";

  std::size_t skip(std::string_view characters, std::size_t limit = std::string_view::npos) {
    const std::string_view front = rest_.substr(0, limit);
    const std::size_t count = std::min(front.find_first_not_of(characters), front.size());
    rest_.remove_prefix(count);
    return count;
  }
  bool word(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  bool token(char c) {
    skip(kBlanks);
    return word({&c, 1});
  }
  bool number() {
    word("-");
    if (!word("0") && skip(kDecimal) == 0) return false;
    if (word(".") && skip(kDecimal) == 0) return false;
    if (skip("eE", 1) == 0) return true;
    skip("+-", 1);
    return skip(kDecimal) > 0;
  }
  bool restOfString() {
    while (!rest_.empty() && static_cast<unsigned char>(rest_.front()) >= ' ') {
      const char c = rest_.front();
      rest_.remove_prefix(1);
      if (c == '"') return true;
      if (c != '\\') continue;
      if (word("u") ? skip("0123456789abcdefABCDEF", 4) < 4 : skip("\"\\/bfnrt", 1) == 0) return false;
    }
    return false;
  }

  std::string_view rest_;
};

[[noreturn]] void refuseJsonText(std::string_view text, const std::string& problem) {
  const std::string place = findJsonSyntaxError(text);
  throw JsonError(place.empty() ? problem : problem + ": " + place);
}

// Poco's parser builds a tree and destroys it by recursion: what is too deep must not get that far. It also
// ignores what follows the first value.
void checkShape(std::string_view text, std::size_t maxDepth) {
  if (!isUtf8(text)) throw JsonError("the body is not valid UTF-8");
  std::size_t depth = 0;
  bool inString = false, ended = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (inString) {
      if (c == '\\') ++i;
      if (c == '"') inString = false;
      continue;
    }
    const bool blank = c == ' ' || c == '\t' || c == '\r' || c == '\n';
    if (ended && !blank) refuseJsonText(text, "the body has data after its JSON object");
    if (c == '"') inString = true;
    if ((c == '{' || c == '[') && ++depth > maxDepth) {
      throw JsonError("the JSON is nested deeper than " + std::to_string(maxDepth));
    }
    if ((c == '}' || c == ']') && (depth == 0 || --depth == 0)) ended = true;
  }
  if (!ended || text.find('{') != text.find_first_not_of(" \t\r\n"))
    refuseJsonText(text, "the body must be one JSON object");
}

Poco::JSON::Object::Ptr parseObject(std::string_view text, JsonBody::Names names, std::size_t maxDepth) {
  checkShape(text, maxDepth);
  try {
    Poco::JSON::Parser parser(new Poco::JSON::ParseHandler(names == JsonBody::Names::InOrder));
    return parser.parse(std::string(text)).extract<Poco::JSON::Object::Ptr>();
  } catch (const Poco::Exception&) {
    refuseJsonText(text, "the body is not valid JSON");
  }
}

void writeValue(JsonText& json, const Poco::Dynamic::Var& value) {
  if (value.type() == typeid(Poco::JSON::Object::Ptr)) {
    const auto& object = value.extract<Poco::JSON::Object::Ptr>();
    json.beginObject();
    for (const std::string& name : object->getNames()) writeValue(json.key(name), object->get(name));
    json.endObject();
  } else if (value.type() == typeid(Poco::JSON::Array::Ptr)) {
    json.beginArray();
    for (const Poco::Dynamic::Var& element : *value.extract<Poco::JSON::Array::Ptr>())
      writeValue(json, element);
    json.endArray();
  } else if (value.isString()) {
    json.string(value.extract<std::string>());
  } else {
    json.raw(value.isEmpty() ? "null" : value.toString());
  }
}

}  // namespace

std::string findJsonSyntaxError(std::string_view text) {
  SyntaxScanner scanner(text);
  const std::string expected = scanner.scan();
  if (expected.empty()) return {};
  const std::string_view before = text.substr(0, text.size() - scanner.bytesLeft());
  const auto beginsCharacter = [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; };
  const auto column = std::ranges::count_if(before.substr(before.rfind('\n') + 1), beginsCharacter) + 1;
  return "line " + std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
         std::to_string(column) + ": expected " + expected;
}

struct JsonBody::Value {
  Poco::JSON::Object::Ptr object;
  Names names = Names::Exact;

  Poco::Dynamic::Var get(std::string_view name) const {
    if (names != Names::AnyCase || object->has(std::string(name))) return object->get(std::string(name));
    for (const auto& [other, value] : *object)
      if (other.size() == name.size() && lowered(other) == lowered(name)) return value;
    return {};
  }
  const Poco::JSON::Array& elements(const JsonBody& body, std::string_view name) const {
    static const Poco::JSON::Array none;
    const Poco::Dynamic::Var found = get(name);
    if (found.isEmpty()) return none;
    if (!body.isArray(name)) body.refuse(name, "must be an array");
    return *found.extract<Poco::JSON::Array::Ptr>();  // `object` keeps it
  }
};

JsonBody::JsonBody(std::string_view text, Names names, std::size_t maxDepth)
    : value_(
          std::make_shared<Value>(Value{parseObject(text.empty() ? "{}" : text, names, maxDepth), names})) {}

void JsonBody::refuse(std::string_view name, const std::string& problem) const {
  throw JsonError("field " + path_ + std::string(name) + " " + problem);
}

bool JsonBody::has(std::string_view name) const { return !value_->get(name).isEmpty(); }

void JsonBody::allowOnly(std::initializer_list<std::string_view> names) const {
  for (const std::string& name : value_->object->getNames())
    if (std::find(names.begin(), names.end(), name) == names.end())
      refuse(name,
             "is not known here; allowed: " + joined(std::vector<std::string>(names.begin(), names.end())));
}

std::optional<std::string> JsonBody::text(std::string_view name) const {
  const Poco::Dynamic::Var found = value_->get(name);
  if (found.isEmpty()) return std::nullopt;
  if (!found.isString()) refuse(name, "must be a string");
  return found.extract<std::string>();
}

std::optional<std::uint64_t> JsonBody::number(std::string_view name) const {
  const Poco::Dynamic::Var found = value_->get(name);
  if (found.isEmpty()) return std::nullopt;
  if (!found.isInteger() || found.isBoolean()) refuse(name, "must be a whole number");
  try {
    return found.convert<Poco::UInt64>();
  } catch (const Poco::Exception&) {
    refuse(name, "is out of range");
  }
}

std::optional<bool> JsonBody::flag(std::string_view name) const {
  const Poco::Dynamic::Var found = value_->get(name);
  if (found.isEmpty()) return std::nullopt;
  if (!found.isBoolean()) refuse(name, "must be true or false");
  return found.extract<bool>();
}

std::string JsonBody::requiredText(std::string_view name) const {
  auto found = text(name);
  if (!found || found->empty()) refuse(name, "is missing");
  return *std::move(found);
}

std::uint64_t JsonBody::requiredNumber(std::string_view name) const {
  if (const auto found = number(name)) return *found;
  refuse(name, "is missing");
}

JsonBody JsonBody::requiredObject(std::string_view name) const {
  if (auto found = object(name)) return *std::move(found);
  refuse(name, "is missing");
}

std::optional<std::string> JsonBody::scalar(std::string_view name) const {
  const Poco::Dynamic::Var found = value_->get(name);
  if (found.isEmpty()) return std::nullopt;
  if (found.isString()) return found.extract<std::string>();
  JsonText json;
  writeValue(json, found);
  return json.take();
}

bool JsonBody::isArray(std::string_view name) const {
  const Poco::Dynamic::Var found = value_->get(name);
  return found.type() == typeid(Poco::JSON::Array::Ptr);
}

bool JsonBody::isObject(std::string_view name) const {
  const Poco::Dynamic::Var found = value_->get(name);
  return found.type() == typeid(Poco::JSON::Object::Ptr);
}

bool JsonBody::isText(std::string_view name) const { return value_->get(name).isString(); }

std::optional<JsonBody> JsonBody::object(std::string_view name) const {
  if (!has(name)) return std::nullopt;
  if (!isObject(name)) refuse(name, "must be an object");
  auto inner = value_->get(name).extract<Poco::JSON::Object::Ptr>();
  return JsonBody(std::make_shared<Value>(Value{std::move(inner), value_->names}),
                  path_ + std::string(name) + ".");
}

std::vector<JsonBody> JsonBody::objects(std::string_view name) const {
  std::vector<JsonBody> all;
  for (const Poco::Dynamic::Var& element : value_->elements(*this, name)) {
    if (element.type() != typeid(Poco::JSON::Object::Ptr)) refuse(name, "must be an array of objects");
    auto inner = element.extract<Poco::JSON::Object::Ptr>();
    all.push_back(JsonBody(std::make_shared<Value>(Value{std::move(inner), value_->names}),
                           path_ + std::string(name) + "[]."));
  }
  return all;
}

std::vector<std::string> JsonBody::texts(std::string_view name) const {
  std::vector<std::string> all;
  for (const Poco::Dynamic::Var& element : value_->elements(*this, name)) {
    if (!element.isString()) refuse(name, "must be an array of strings");
    all.push_back(element.extract<std::string>());
  }
  return all;
}

std::vector<std::uint64_t> JsonBody::numbers(std::string_view name) const {
  std::vector<std::uint64_t> all;
  for (const Poco::Dynamic::Var& element : value_->elements(*this, name)) {
    if (!element.isInteger() || element.isBoolean() || element.toString().starts_with('-'))
      refuse(name, "must be an array of whole numbers");
    all.push_back(element.convert<Poco::UInt64>());
  }
  return all;
}

std::map<std::string, std::string> JsonBody::scalars() const {
  std::map<std::string, std::string> all;
  for (const auto& [name, value] : *value_->object)
    all.emplace(name, value.isEmpty() ? "null" : value.toString());
  return all;
}

JsonText& JsonBody::write(JsonText& json) const {
  writeValue(json, value_->object);
  return json;
}

std::vector<std::string> JsonBody::names() const { return value_->object->getNames(); }

std::map<std::string, std::string> JsonBody::textMap() const {
  std::map<std::string, std::string> all;
  for (const auto& [name, value] : *value_->object) {
    if (!value.isString()) refuse(name, "must be a string");
    all.emplace(name, value.extract<std::string>());
  }
  return all;
}

}  // namespace clusterkit
