// The file of `kv export`: that of `consul kv export`, [{"key":"a","flags":0,"value":"Base64"}], with "ttl" where a value has one. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

struct ExportedValue {
  std::string key, bytes;
  std::string ttl = {};  // empty: none
};

std::string exportedJson(const ExportedValue& value);

struct Export {
  std::vector<ExportedValue> values;
  std::size_t withFlags = 0;  // Consul's number beside a value, which the API cannot set
};
// `prefix` goes before each key. Throws UsageError with `name` for anything that a node would refuse by its form.
Export parseExport(std::string_view text, const std::string& name, const std::string& prefix);

}  // namespace clusterkit::cli
