// The fields that a filter may select in the entries of each list. The functions return static objects.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace clusterkit::consul::filter {

struct Field {
  enum class Type : std::uint8_t { Text, Integer, Boolean, Record, Map, List };
  std::string_view name;
  Type type = Type::Text;
  std::vector<Field> parts = {};  // a record's fields, or the element type of a map or a list
};

const Field& nodeFields();      // /v1/catalog/nodes
const Field& serviceFields();   // /v1/agent/services, /v1/catalog/node, /v1/catalog/node-services
const Field& checkFields();     // /v1/agent/checks, /v1/health/node, /v1/health/checks, /v1/health/state
const Field& instanceFields();  // /v1/catalog/service, /v1/catalog/services
const Field& healthFields();    // /v1/health/service

}  // namespace clusterkit::consul::filter
