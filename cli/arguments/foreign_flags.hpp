// The flag that somebody means who has typed a wrong one, or one of consul or etcdctl. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

// One of `flags`, or empty. "-ttl=3s" and "--tll" are "--ttl", "-recurse" is "--prefix", "--endpoints" is "--address".
std::string flagMeantBy(std::string_view word, const std::vector<std::string>& flags);

}  // namespace clusterkit::cli
