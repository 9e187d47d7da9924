// The version of this build.
#pragma once

namespace clusterkit {

inline constexpr const char* kVersion = CLUSTERKIT_VERSION;

#ifdef __OPTIMIZE__
inline constexpr bool kIsOptimized = true;
#else
inline constexpr bool kIsOptimized = false;
#endif
inline constexpr const char* kUnoptimizedAdvice =
    "for measurements and production, use scripts/run --release or a package";

}  // namespace clusterkit
