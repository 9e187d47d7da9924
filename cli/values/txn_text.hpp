// Parses a transaction in the text format of `etcdctl txn`. Pure.
//
//   mod("a") = "12"        conditions, which are optional
//   create("b") = "0"
//                          an empty line
//   put a "two words"      operations
//   del tmp/ --prefix
#pragma once

#include <string>
#include <string_view>

namespace clusterkit::cli {

// Converts the text to the body of POST /v1/kv. Text that begins with '{' is taken to be such a body already.
// Throws UsageError with `name` and the line number.
std::string parseTransaction(std::string_view text, const std::string& name);

}  // namespace clusterkit::cli
