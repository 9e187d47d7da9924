// `clusterkit status` and `clusterkit plugins`: what the asked node is.
#include <ostream>

#include "cli/common/answers.hpp"
#include "cli/common/table.hpp"

namespace clusterkit::cli {
namespace {

// Objects as their parts, "leader.id"; lists have commands of their own.
void addFields(Table& table, const JsonBody& object, const std::string& prefix) {
  for (const std::string& name : object.names()) {
    if (object.isObject(name))
      addFields(table, object.requiredObject(name), prefix + name + ".");
    else if (!object.isArray(name))
      table.add({prefix + name, cell(object, name)});
  }
}

}  // namespace

void status(const Session& session, const Arguments&) {
  const std::string body = checked(session.client.get("/v1/status"));
  const JsonBody answer = answerIn(body);
  Table table({"FIELD", "VALUE"});
  addFields(table, answer, "");
  session.out << (session.output == Output::Json ? body + "\n" : table.text());
  const bool member = answer.requiredObject("cluster").requiredNumber("nodes") > 0;
  if (member && !answer.has("leader")) failAsCutOff(session, answer);
}

void plugins(const Session& session, const Arguments&) {
  if (const auto answer = shown(session, checked(session.client.get("/v1/plugins"))))
    session.out << tableOf(answer->objects("plugins"), {{"KIND", "kind"},
                                                        {"PLUGIN", "id"},
                                                        {"VERSION", "version"},
                                                        {"STATE", "state"},
                                                        {"FILE", "file"},
                                                        {"SINK", "instance"}});
}

}  // namespace clusterkit::cli
