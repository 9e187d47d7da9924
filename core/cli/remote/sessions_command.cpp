#include "cli/remote/sessions_command.hpp"

#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <ostream>

#include "cli/common/table.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;

Array::Ptr allSessions(const Session& session) {
  Array::Ptr all = new Array;
  for (std::string after;;) {
    const std::string body = checked(session.client.get("/v1/sessions?limit=1000" + after));
    const Object::Ptr page = Poco::JSON::Parser().parse(body).extract<Object::Ptr>();
    for (const auto& one : *page->getArray("sessions")) all->add(one);
    if (!page->getValue<bool>("has_more")) return all;
    after = "&after=" + page->getValue<std::string>("next_after");
  }
}

}  // namespace

void sessions(const Session& session, const std::vector<std::string>&) {
  const Array::Ptr all = allSessions(session);
  if (session.output == Output::Json) {
    Object listed;
    listed.set("sessions", all);
    listed.stringify(session.out);
    session.out << "\n";
    return;
  }
  Table table({"SESSION", "NAME", "TTL", "NODE"});
  for (unsigned i = 0; i < all->size(); ++i) {
    const Object::Ptr one = all->getObject(i);
    const auto text = [&one](const char* name) {
      const auto value = one->getValue<std::string>(name);
      return value.empty() ? std::string("-") : value;
    };
    table.add({text("id"), text("name"), text("ttl"), text("node")});
  }
  session.out << table.text();
}

void endSession(const Session& session, const std::vector<std::string>& arguments) {
  session.out << checked(session.client.del("/v1/sessions/" + http::percentEncode(arguments[0]))) << "\n";
}

}  // namespace clusterkit::cli
