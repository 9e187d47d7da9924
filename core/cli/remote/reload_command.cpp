#include "cli/remote/reload_command.hpp"

#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <ostream>

#include "cli/common/table.hpp"

namespace clusterkit::cli {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;

std::string shown(const Object::Ptr& key, const std::string& value) {
  if (key->getValue<bool>("secret")) return "(secret)";
  return key->isNull(value) ? "-" : key->getValue<std::string>(value);
}

std::string tableOf(const Object::Ptr& answer) {
  Table table({"KEY", "BEFORE", "AFTER", "COUNTS"});
  const auto add = [&](const std::string& list, const std::string& counts) {
    const Array::Ptr keys = answer->getArray(list);
    for (unsigned i = 0; i < keys->size(); ++i) {
      const Object::Ptr key = keys->getObject(i);
      table.add({key->getValue<std::string>("key"), shown(key, "before"), shown(key, "after"), counts});
    }
  };
  add("taken", "now");
  add("restart", "after a restart of this node");
  const Array::Ptr cluster = answer->getArray("cluster");
  for (unsigned i = 0; i < cluster->size(); ++i) {
    const Object::Ptr key = cluster->getObject(i);
    table.add({key->getValue<std::string>("key"), key->getValue<std::string>("cluster"),
               key->getValue<std::string>("configured"), "never: " + key->getValue<std::string>("reason")});
  }
  const bool any =
      answer->getArray("taken")->size() + answer->getArray("restart")->size() + cluster->size() > 0;
  return any ? table.text() : "the configuration has not changed\n";
}

}  // namespace

void reload(const Session& session, const std::vector<std::string>&) {
  const auto answer = session.client.post("/v1/node/reload", "");
  if (answer.status == 404)
    throw RequestRefused("this node runs a version that cannot do this: send it SIGHUP, or upgrade it");
  const std::string body = checked(answer);
  const auto object = Poco::JSON::Parser().parse(body).extract<Object::Ptr>();
  session.out << (session.output == Output::Json ? body + "\n" : tableOf(object));
  session.out.flush();
  const Array::Ptr problems = object->getArray("problems");
  if (problems->size() > 0)
    throw RequestRefused("all is taken, but: " + problems->getElement<std::string>(0));
}

}  // namespace clusterkit::cli
