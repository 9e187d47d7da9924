// The one JSON reader. It reads strictly: valid UTF-8, a limited depth, one object and nothing behind it. Every fault
// is a JsonError that names the field. Reading copies nothing but what is asked for.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_text.hpp"

namespace clusterkit {

inline constexpr std::size_t kMaxJsonDepth = 64;

// The text is no JSON, or not the JSON that its reader expects. The HTTP server answers it with 400.
class JsonError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// The text has more values than its reader allows.
class TooManyJsonValues : public JsonError {
 public:
  using JsonError::JsonError;
};

class JsonBody {
 public:
  // How fields are found: AnyCase for clients that write "ttl", "TTL" and "Ttl". InOrder is Exact, and names() and
  // write() keep the order of the text; its time grows with the square of an object's fields.
  enum class Names : std::uint8_t { Exact, AnyCase, InOrder };

  // An empty text counts as {}.
  explicit JsonBody(std::string_view text, Names names = Names::Exact, std::size_t maxDepth = kMaxJsonDepth);
  // The next two throw TooManyJsonValues as soon as they have read more than `maxValues` values, because a
  // value takes up to 150 times more memory than its text. Each object, array and scalar counts.
  static JsonBody parseLimited(std::string_view text, std::size_t maxValues);
  // Every element of the array must be an object.
  static std::vector<JsonBody> parseArray(std::string_view text, std::size_t maxValues = SIZE_MAX);

  bool has(std::string_view name) const;
  void allowOnly(std::initializer_list<std::string_view> names) const;  // refuses any other field
  std::optional<std::string> text(std::string_view name) const;         // absent or null: nothing
  std::optional<std::uint64_t> number(std::string_view name) const;
  std::optional<bool> flag(std::string_view name) const;
  std::string requiredText(std::string_view name) const;  // not empty
  std::uint64_t requiredNumber(std::string_view name) const;
  JsonBody requiredObject(std::string_view name) const;
  std::optional<std::string> scalar(std::string_view name) const;  // what is no string, as JSON writes it
  std::optional<JsonBody> object(std::string_view name) const;
  std::vector<JsonBody> objects(std::string_view name) const;       // an array of objects
  std::vector<std::string> texts(std::string_view name) const;      // an array of strings
  std::vector<std::uint64_t> numbers(std::string_view name) const;  // an array of whole numbers
  bool isObject(std::string_view name) const;
  bool isArray(std::string_view name) const;
  bool isText(std::string_view name) const;
  std::vector<std::string> names() const;              // of all fields
  std::map<std::string, std::string> textMap() const;  // this object, all values strings
  std::map<std::string, std::string> scalars() const;  // this object; what is no string, as JSON writes it
  JsonText& write(JsonText& json) const;               // this object

 private:
  struct Value;  // keeps Poco's headers out of this one
  JsonBody(std::shared_ptr<const Value> value, std::string path)
      : value_(std::move(value)), path_(std::move(path)) {}
  [[noreturn]] void refuse(std::string_view name, const std::string& problem) const;

  std::shared_ptr<const Value> value_;
  std::string path_;  // "node.", for messages
};

}  // namespace clusterkit
