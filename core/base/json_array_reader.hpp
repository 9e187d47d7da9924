// Reads a JSON array of flat objects from a stream, and keeps only one element in memory. It is as strict as
// JsonBody::parseArray, and its errors have the same words. [any]
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <string>
#include <variant>

namespace clusterkit {

// This stands for a Boolean, a fraction, an array or an object, whose content is not kept.
struct OtherJsonValue {};
// Only a negative number is a std::int64_t.
using FlatJsonValue = std::variant<std::nullptr_t, std::string, std::uint64_t, std::int64_t, OtherJsonValue>;
using FlatJsonObject = std::map<std::string, FlatJsonValue, std::less<>>;

// Calls `take` with each element, and reads `in` to its end. The bytes may be UTF-8, or UTF-16 with a
// byte-order mark. Throws EncodingError or JsonError for a fault of the input, which may come after any
// number of calls. It passes on the exceptions of `take` and of the stream's buffer.
void readJsonArray(std::istream& in, const std::function<void(const FlatJsonObject&)>& take);

}  // namespace clusterkit
