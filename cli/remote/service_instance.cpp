#include "cli/remote/service_instance.hpp"

#include "clients/cpp/client/instance_id.hpp"
#include "clients/cpp/client/note.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

std::string instanceIdIn(const Arguments& arguments) {
  if (auto id = arguments.value("--id")) return *std::move(id);
  if (!arguments.has("--cluster-wide")) return arguments.word(0);
  return derivedInstanceId(arguments.word(0), arguments.value("--host").value_or(""),
                           http::parseDecimal(arguments.value("--port").value_or("")).value_or(0));
}

}  // namespace

std::string serviceTarget(const Arguments& arguments, const std::string& action) {
  std::string query = arguments.has("--complete") ? "?complete=true" : "";
  const auto add = [&](const std::string& parameter, std::string (*encode)(std::string_view)) {
    if (const auto value = arguments.value("--" + parameter))
      query += (query.empty() ? "?" : "&") + parameter + "=" + encode(*value);
  };
  add("node", http::percentEncode);
  add("check", http::percentEncode);
  add("note", encodeNote);
  add("reason", encodeNote);
  return "/v1/services/" + http::percentEncode(arguments.word(0)) + "/" +
         http::percentEncode(instanceIdIn(arguments)) + action + query;
}

std::string instanceOf(const JsonBody& response) {
  const std::string service = cell(response, "service"), id = cell(response, "id");
  return service + (id == service ? "" : " (" + id + ")") + " at node " + cell(response, "node");
}

}  // namespace clusterkit::cli
