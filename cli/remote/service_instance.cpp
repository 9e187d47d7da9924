#include "cli/remote/service_instance.hpp"

#include "http/common/query.hpp"

namespace clusterkit::cli {

std::string serviceTarget(const Arguments& arguments, const std::string& action) {
  std::string query = arguments.has("--complete") ? "?complete=true" : "";
  for (const std::string parameter : {"node", "check", "note", "reason"})
    if (const auto value = arguments.value("--" + parameter))
      query += (query.empty() ? "?" : "&") + parameter + "=" + http::percentEncode(*value);
  const std::string& name = arguments.word(0);
  return "/v1/services/" + http::percentEncode(name) + "/" +
         http::percentEncode(arguments.value("--id").value_or(name)) + action + query;
}

std::string instanceOf(const JsonBody& response) {
  const std::string service = cell(response, "service"), id = cell(response, "id");
  return service + (id == service ? "" : " (" + id + ")") + " at node " + cell(response, "node");
}

}  // namespace clusterkit::cli
