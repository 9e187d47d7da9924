// How a blocking call is ended from outside.
#pragma once

#include <chrono>
#include <functional>

namespace clusterkit::net {

// Asked at least every kGlance while a call blocks. The call ends with what it throws: its time is up, or
// nobody wants the result any more.
using Cancellation = std::function<void()>;
inline constexpr std::chrono::milliseconds kGlance{20};

}  // namespace clusterkit::net
