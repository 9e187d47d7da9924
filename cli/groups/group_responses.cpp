#include "cli/groups/group_responses.hpp"

#include "cli/common/answers.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {

std::string groupTarget(const std::string& group) { return "/v1/groups/" + http::percentEncode(group); }

std::string groupResponse(const http::ClientAnswer& response) {
  return http::errorKindOf(response) == http::ErrorKind::UnknownPath ? checked(response, "groups")
                                                                     : checked(response);
}

}  // namespace clusterkit::cli
