// Checks that the product has written valid JSON.
#pragma once

#include <string>

#include "base/json_body.hpp"
#include "fuzz/require.hpp"

namespace clusterkit::fuzz {

inline void requireJsonObject(const std::string& text) try {
  const JsonBody parsed(text);
} catch (const JsonError& error) {
  require(false, "the output is a valid JSON object", error.what() + (": " + text));
}

}  // namespace clusterkit::fuzz
