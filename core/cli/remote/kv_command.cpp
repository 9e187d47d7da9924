// `clusterkit kv`: replicated values.
#include <iostream>
#include <iterator>

#include "cli/common/answers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

std::string valueTarget(const Arguments& arguments) {
  const auto version = arguments.value("--cas");
  return "/v1/kv/" + http::percentEncode(arguments.word(0)) +
         (version ? "?cas=" + http::percentEncode(*version) : "");
}

}  // namespace

void kvGet(const Session& session, const Arguments& arguments) {
  session.out << checked(session.client.get(valueTarget(arguments)));
}

void kvPut(const Session& session, const Arguments& arguments) {
  const std::string value = arguments.words().size() > 1
                                ? arguments.word(1)
                                : std::string(std::istreambuf_iterator<char>(session.in), {});
  print(session, session.client.put(valueTarget(arguments), value));
}

void kvDelete(const Session& session, const Arguments& arguments) {
  print(session, session.client.del(valueTarget(arguments)));
}

void kvList(const Session& session, const Arguments& arguments) {
  printPages(session, "/v1/kv?limit=1000&prefix=" + http::percentEncode(arguments.word(0, "")), "keys",
             {{"KEY", "key"}, {"VERSION", "version"}, {"SIZE", "size"}});
}

}  // namespace clusterkit::cli
