// Lets the caller of a blocking function end it early.
#pragma once

#include <chrono>
#include <functional>

namespace clusterkit::net {

// A blocking function calls this at least once per kGlance. To cancel, for example at a deadline, the
// callback throws, and the blocking function passes the exception on.
using Cancellation = std::function<void()>;
inline constexpr std::chrono::milliseconds kGlance{20};

}  // namespace clusterkit::net
