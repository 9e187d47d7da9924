// Parses the input as request bodies of Consul's API: a registration, a transaction and a prepared query.
#include "base/json_text.hpp"
#include "consul/wire/prepared_queries.hpp"
#include "consul/wire/registration.hpp"
#include "consul/wire/transaction.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "fuzz/require_json.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::consul {
namespace {

using fuzz::require;

// Returns nothing if the body is refused. Any other exception would be an internal error of the server.
template <class Parse>
auto accepted(Parse parse) -> std::optional<decltype(parse())> {
  try {
    return parse();
  } catch (const JsonError&) {
    return std::nullopt;
  } catch (const http::RequestError&) {
    return std::nullopt;
  }
}

void checkRegistration(const std::string& body) {
  IgnoredFields ignored;
  const auto service = accepted([&] { return parseAgentService(RequestFields(body), "n1", ignored); });
  if (!service) return;
  require(!service->ofNode() && !service->spec.id.empty() && service->spec.port <= UINT16_MAX,
          "a service has a name, an id and a valid port");
}

void checkTransaction(const std::string& body) {
  static const ClusterState state;
  const auto operations = accepted([&] { return parseOperations(body); });
  if (!operations) return;
  const auto result = planTransaction(*operations, state);
  std::string response;
  if (const auto* plan = std::get_if<TransactionPlan>(&result)) {
    require(plan->command.changes.size() == operations->size(), "each operation becomes one change");
    response = resultsJson(*plan, LogIndex(1), state);
  } else {
    require(std::get<RolledBack>(result).operation < operations->size(), "a rollback names an operation");
    response = errorsJson(std::get<RolledBack>(result));
  }
  fuzz::requireJsonObject(response);
}

std::string queryJson(const PreparedQuery& query) {
  JsonText json;
  writePreparedQuery(json, query);
  return json.take();
}

void checkPreparedQuery(const std::string& body) {
  const auto query = accepted([&] { return parsePreparedQuery(body); });
  if (!query) return;
  const std::string written = queryJson(*query);
  require(queryJson(parsePreparedQuery(written)) == written, "a prepared query round-trips", written);
}

}  // namespace
}  // namespace clusterkit::consul

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  const std::string body(fuzz::textOf(data, size));
  consul::checkRegistration(body);
  consul::checkTransaction(body);
  consul::checkPreparedQuery(body);
  return 0;
}
