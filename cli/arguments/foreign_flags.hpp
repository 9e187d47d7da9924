// Guesses the flag that a user meant by a misspelled one, or by one of consul or etcdctl. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

// Returns one of `flags`, or "" if none fits. For example, "-ttl=3s" and "--tll" give "--ttl", "-recurse"
// gives "--prefix", and "--endpoints" gives "--address".
std::string flagMeantBy(std::string_view word, const std::vector<std::string>& flags);

}  // namespace clusterkit::cli
