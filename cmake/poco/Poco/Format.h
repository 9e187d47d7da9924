// This header precedes Poco's own in the include path. Before 1.13, Poco calls format() with a mutable
// vector, which is ambiguous with std::format. These overloads match such a call best.
#pragma once

#include <Poco/Any.h>

#include <string>
#include <utility>
#include <vector>

namespace Poco {
inline void format(std::string& result, const char* text, std::vector<Any>& values);
inline void format(std::string& result, const std::string& text, std::vector<Any>& values);
}  // namespace Poco

#include_next <Poco/Format.h>

inline void Poco::format(std::string& result, const char* text, std::vector<Any>& values) {
  format(result, text, std::as_const(values));
}
inline void Poco::format(std::string& result, const std::string& text, std::vector<Any>& values) {
  format(result, text, std::as_const(values));
}
