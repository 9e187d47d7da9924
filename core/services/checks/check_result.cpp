#include "services/checks/check_result.hpp"

#include "base/utf8.hpp"

namespace clusterkit {

std::string checkOutput(std::string_view said) { return cutUtf8(said, kMaxCheckOutput); }

}  // namespace clusterkit
