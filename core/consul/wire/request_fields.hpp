// The fields of a request's body, as Consul's clients write them: ServiceID, serviceid and service_id are one field.
// Many clients send every field that they know, and leave empty what they do not mean. Pure. A fault is a JsonError.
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

  bool has(std::string_view name) const { return body_.has(spelled(name)); }  // and it is not null
  bool isText(std::string_view name) const { return body_.isText(spelled(name)); }
  // It means something: it is none of null, false, 0, "", "0s", [] and an object of those.
  bool isSet(std::string_view name) const;

  // A field that is absent or null is empty.
  std::string text(std::string_view name) const { return body_.text(spelled(name)).value_or(""); }
  std::vector<std::string> texts(std::string_view name) const { return body_.texts(spelled(name)); }
  std::optional<std::uint64_t> number(std::string_view name) const { return body_.number(spelled(name)); }
  bool flag(std::string_view name) const { return body_.flag(spelled(name)).value_or(false); }
  Duration time(std::string_view name) const;  // "1m30s", or nanoseconds
  std::optional<RequestFields> object(std::string_view name) const;
  std::vector<RequestFields> objects(std::string_view name) const;
  // An object whose names are the client's own, such as Meta.
  JsonBody map(std::string_view name) const { return body_.object(spelled(name)).value_or(JsonBody("")); }

  // The fields that are set, as the client spells them, but for those in `known`: names with blanks between them.
  // The namespace and the partition "default" are not set.
  std::vector<std::string> othersThan(std::string_view known) const;
  void allowOnly(std::string_view known) const;
  // Refuses what would change something: a field of Consul that is not served, or one that looks like a known one.
  // Programs have always been able to send others.
  void refuseMeaningful(std::string_view known) const;

 private:
  std::string spelled(std::string_view name) const;

  JsonBody body_;
  std::map<std::string, std::string> spellings_;  // by the name in lower case, without '_'
};

// In the words of Go's decoder.
std::string unknownField(std::string_view name);

}  // namespace clusterkit::consul
