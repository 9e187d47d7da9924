// Request bodies as JSON objects, read strictly: valid UTF-8, no deeper than 64, one object and nothing
// behind it. Everything wrong is a RequestError, 400, that names the field. Reading copies nothing but what
// is asked for.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/common/message.hpp"

namespace clusterkit::http {

inline constexpr std::size_t kMaxJsonDepth = 64;

class JsonBody {
 public:
  // How fields are found: AnyCase for clients that write "ttl", "TTL" and "Ttl".
  enum class Names : std::uint8_t { Exact, AnyCase };

  // Also checks Content-Type, when there is one (415). An empty body counts as {}.
  explicit JsonBody(const Request& request);
  explicit JsonBody(std::string_view text, Names names = Names::Exact);

  bool has(std::string_view name) const;
  void allowOnly(std::initializer_list<std::string_view> names) const;  // refuses any other field
  std::optional<std::string> text(std::string_view name) const;         // absent or null: nothing
  std::optional<std::uint64_t> number(std::string_view name) const;
  std::optional<bool> flag(std::string_view name) const;
  std::string requiredText(std::string_view name) const;  // not empty
  std::optional<JsonBody> object(std::string_view name) const;
  std::vector<JsonBody> objects(std::string_view name) const;       // an array of objects
  std::vector<std::string> texts(std::string_view name) const;      // an array of strings
  std::vector<std::uint64_t> numbers(std::string_view name) const;  // an array of whole numbers
  bool isObject(std::string_view name) const;
  bool isText(std::string_view name) const;
  std::vector<std::string> names() const;              // of all fields
  std::map<std::string, std::string> textMap() const;  // this object, all values strings
  std::map<std::string, std::string> scalars() const;  // this object; what is no string, as JSON writes it

 private:
  struct Value;  // keeps Poco's headers out of this one
  JsonBody(std::shared_ptr<const Value> value, std::string path)
      : value_(std::move(value)), path_(std::move(path)) {}
  [[noreturn]] void refuse(std::string_view name, const std::string& problem) const;

  std::shared_ptr<const Value> value_;
  std::string path_;  // "node.", for messages
};

}  // namespace clusterkit::http
