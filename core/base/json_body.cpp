#include "base/json_body.hpp"

#include <Poco/Exception.h>
#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/ParseHandler.h>
#include <Poco/JSON/Parser.h>

#include <algorithm>

#include "base/json_errors.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace clusterkit {
namespace {

// Builds Poco's tree, and stops the parser when the tree has too many values.
class CountingHandler final : public Poco::JSON::ParseHandler {
 public:
  CountingHandler(bool keepsOrder, std::size_t maxValues) : ParseHandler(keepsOrder), maxValues_(maxValues) {}

  void startObject() override { count(), ParseHandler::startObject(); }
  void startArray() override { count(), ParseHandler::startArray(); }
  void null() override { count(), ParseHandler::null(); }
  void value(int number) override { add(number); }
  void value(unsigned number) override { add(number); }
  void value(Poco::Int64 number) override { add(number); }
  void value(Poco::UInt64 number) override { add(number); }
  void value(double number) override { add(number); }
  void value(bool flag) override { add(flag); }
  void value(const std::string& text) override { add(text); }

 private:
  void add(const auto& scalar) { count(), ParseHandler::value(scalar); }
  void count() {
    if (++values_ > maxValues_)
      throw TooManyJsonValues("the JSON has more than " + std::to_string(maxValues_) + " values");
  }

  std::size_t values_ = 0, maxValues_;
};

// `Tree` is Poco's object or array. Poco enforces the depth, and refuses data after the first value.
template <class Tree>
Tree::Ptr parseTree(std::string_view text, JsonBody::Names names, std::size_t maxDepth,
                    std::size_t maxValues) try {
  constexpr bool kIsObject = std::is_same_v<Tree, Poco::JSON::Object>;
  if (!isUtf8(text)) throw JsonError(kJsonIsNotUtf8);
  if (!trimmed(text).starts_with(kIsObject ? '{' : '['))
    throw JsonError(kIsObject ? "the body must be one JSON object" : kJsonIsNoArray);
  Poco::JSON::Parser parser(new CountingHandler(names == JsonBody::Names::InOrder, maxValues));
  parser.setDepth(maxDepth);
  return parser.parse(std::string(text)).extract<typename Tree::Ptr>();
} catch (const Poco::Exception& error) {
  throw invalidJson(error.message());
}

Poco::JSON::Object::Ptr parseObject(std::string_view text, JsonBody::Names names, std::size_t maxDepth,
                                    std::size_t maxValues = SIZE_MAX) {
  return parseTree<Poco::JSON::Object>(text.empty() ? "{}" : text, names, maxDepth, maxValues);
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
    : value_(std::make_shared<Value>(Value{parseObject(text, names, maxDepth), names})) {}

JsonBody JsonBody::parseLimited(std::string_view text, std::size_t maxValues) {
  return {std::make_shared<Value>(Value{parseObject(text, Names::Exact, kMaxJsonDepth, maxValues)}), ""};
}

std::vector<JsonBody> JsonBody::parseArray(std::string_view text, std::size_t maxValues) {
  const auto array = parseTree<Poco::JSON::Array>(text, Names::Exact, kMaxJsonDepth, maxValues);
  std::vector<JsonBody> all;
  for (const Poco::Dynamic::Var& element : *array) {
    if (element.type() != typeid(Poco::JSON::Object::Ptr)) throw JsonError(kArrayHasOtherValues);
    all.push_back({std::make_shared<Value>(Value{element.extract<Poco::JSON::Object::Ptr>()}), ""});
  }
  return all;
}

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
