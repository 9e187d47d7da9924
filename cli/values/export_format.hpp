// The file format of `kv export`. It is that of `consul kv export`, [{"key":"a","flags":0,"value":"Base64"}],
// plus "ttl" for a key that has one. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

struct ExportedValue {
  std::string key, bytes;
  std::string ttl = {};  // It is empty for a key without a TTL.
};

// Returns one element of the file's array.
std::string exportedJson(const ExportedValue& value);

struct Export {
  std::vector<ExportedValue> values;
  std::size_t withFlags = 0;  // The number of entries with Consul's flags, which the API cannot set.
};
// Parses a file, and puts `prefix` before each key. Throws UsageError, with `name` in its message, if the
// file is malformed or a node would refuse the size or form of an entry.
Export parseExport(std::string_view text, const std::string& name, const std::string& prefix);

}  // namespace clusterkit::cli
