#include "cli/groups/group_responses.hpp"

#include "cli/common/answers.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {

std::string groupTarget(const std::string& group) { return "/v1/groups/" + http::percentEncode(group); }

std::string groupResponse(const http::ClientAnswer& response) {
  const auto refusal = response.status == 404 ? http::parseErrorResponse(response) : std::nullopt;
  return refusal && refusal->message == "there is no such path" ? checked(response, "groups")
                                                                : checked(response);
}

}  // namespace clusterkit::cli
