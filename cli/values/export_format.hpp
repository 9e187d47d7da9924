// The file format of `kv export`. It is that of `consul kv export`, [{"key":"a","flags":0,"value":"Base64"}],
// plus "ttl" for a key that has one. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <iosfwd>
#include <string>

namespace clusterkit::cli {

struct ExportedValue {
  std::string key, bytes;
  std::string ttl = {};  // It is empty for a key without a TTL.
};

// Returns one element of the file's array.
std::string exportedJson(const ExportedValue& value);

// Reads a file entry by entry, puts `prefix` before each key, and passes the entry to `take`. Returns the
// number of entries with Consul's flags, which the API cannot set. Throws UsageError, with `name` in its
// message, if the file is malformed or a node would refuse the size or form of an entry. That may follow any
// number of calls, so `take` must only collect the entries.
std::size_t readExport(std::istream& in, const std::string& name, const std::string& prefix,
                       const std::function<void(const ExportedValue&)>& take);

}  // namespace clusterkit::cli
