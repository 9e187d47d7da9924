// The result of a read, write or update at a store.
#pragma once

#include <cstdint>
#include <exception>
#include <optional>
#include <string>

#include "base/unique_function.hpp"
#include "clusterkit/sharded_store.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct StoreResult {
  enum class Code : std::uint8_t {
    Done,
    NotPrimary,  // Nothing was written. `primary` names the primary, if it is known.
    Unknown,     // The write may have taken effect, or may still. `value`, if set, is a later write.
    Refused,     // Nothing was written.
  };
  using Callback = UniqueFunction<void(StoreResult)>;

  // Call it in the handler of an exception that the application's storage has thrown.
  static StoreResult fromCurrentException() {
    return {.code = Code::Unknown, .thrown = std::current_exception()};
  }

  Code code = Code::Done;
  // 0 means that there is no known primary.
  MemberId primary = {};
  std::optional<VersionedValue> value = {};
  // This is the exception that the application's storage has thrown, if any.
  std::exception_ptr thrown = {};
  // This explains the result to people, and names the store concerned.
  std::string reason = {};
};

}  // namespace clusterkit
