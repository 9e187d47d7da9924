// Reads the fields of a JSON body as Consul does: ServiceID, serviceid and service_id are the same field.
// Many clients send every field that they know, and leave the unused ones empty. Invalid input throws
// JsonError.
#pragma once

#include <clusterkit/types.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_body.hpp"

namespace clusterkit::consul {

class RequestFields {
 public:
  explicit RequestFields(std::string_view text) : RequestFields(JsonBody(text)) {}
  explicit RequestFields(JsonBody body);

  bool has(std::string_view name) const { return body_.has(spelled(name)); }  // false for null
  bool isText(std::string_view name) const { return body_.isText(spelled(name)); }
  // Tells whether the field has a value other than null, false, 0, "", "0s", [] and an object of those.
  bool isSet(std::string_view name) const;

  // These return an empty value for a field that is absent or null.
  std::string text(std::string_view name) const { return body_.text(spelled(name)).value_or(""); }
  std::vector<std::string> texts(std::string_view name) const { return body_.texts(spelled(name)); }
  std::optional<std::uint64_t> number(std::string_view name) const { return body_.number(spelled(name)); }
  bool flag(std::string_view name) const { return body_.flag(spelled(name)).value_or(false); }
  Duration time(std::string_view name) const;  // accepts "1m30s", or a number of nanoseconds
  std::optional<RequestFields> object(std::string_view name) const;
  std::vector<RequestFields> objects(std::string_view name) const;
  // Returns an object whose keys the client chooses, such as Meta.
  JsonBody map(std::string_view name) const { return body_.object(spelled(name)).value_or(JsonBody("")); }

  // Returns the fields that are set and not in `known`, a list separated by spaces, as the client spells
  // them. A namespace or partition "default" does not count as set.
  std::vector<std::string> othersThan(std::string_view known) const;
  // Throws JsonError if othersThan(known) is not empty.
  void allowOnly(std::string_view known) const;
  // Throws JsonError for an unknown field that would change something: an unsupported field of Consul, or a
  // near miss of a known one. Other unknown fields pass, because clients rely on that.
  void refuseMeaningful(std::string_view known) const;

 private:
  std::string spelled(std::string_view name) const;

  JsonBody body_;
  std::map<std::string, std::string> spellings_;  // keyed by the name in lower case, without '_'
};

// Returns the message of Go's JSON decoder for an unknown field.
std::string unknownField(std::string_view name);

}  // namespace clusterkit::consul
