// A transaction as people write it for `etcdctl txn`. Pure.
//
//   mod("a") = "12"        conditions; none is allowed
//   create("b") = "0"
//                          an empty line
//   put a "two words"      operations
//   del tmp/ --prefix
#pragma once

#include <string>
#include <string_view>

namespace clusterkit::cli {

// The body of POST /v1/kv. Text that begins with '{' is that already. Throws UsageError with `name` and the line.
std::string parseTransaction(std::string_view text, const std::string& name);

}  // namespace clusterkit::cli
