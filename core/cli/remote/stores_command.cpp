#include "cli/remote/stores_command.hpp"

#include <ostream>

#include "base/text.hpp"
#include "cli/common/table.hpp"
#include "http/common/json_body.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

void printStores(const Session& session, const std::string& body) {
  if (session.output == Output::Json) {
    session.out << body << "\n";
    return;
  }
  const http::JsonBody answer(body);
  Table table({"NODE", "STORE"});
  for (const http::JsonBody& store : answer.objects("stores"))
    table.add({store.requiredText("node"), store.requiredText("state")});
  session.out << table.text();
  for (const std::string& problem : answer.texts("problems")) session.out << "\n" << oneLine(problem) << "\n";
}

}  // namespace

void listStores(const Session& session, const std::vector<std::string>&) {
  printStores(session, checked(session.client.get("/v1/stores")));
}

void adopt(const Session& session, const std::vector<std::string>& arguments) {
  if (!arguments.empty() && (arguments.size() != 2 || arguments[0] != "--above"))
    throw UsageError("usage: clusterkit adopt [--above EPOCH]");
  const std::string query = arguments.empty() ? "" : "?above=" + http::percentEncode(arguments[1]);
  printStores(session, checked(session.client.post("/v1/stores/adopt" + query, "")));
}

void promote(const Session& session, const std::vector<std::string>& arguments) {
  std::vector<std::string> names = arguments;
  if (std::erase(names, "--lose-writes") != 1 || names.size() != 1)
    throw UsageError("usage: clusterkit promote PARTITION|--all --lose-writes");
  const std::string partition = names.front() == "--all" ? "" : "/" + http::percentEncode(names.front());
  session.out << checked(session.client.post("/v1/partitions" + partition + "/promote?lose_writes=true", ""))
              << "\n";
}

}  // namespace clusterkit::cli
