#include "cli/remote/access_command.hpp"

#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <algorithm>
#include <iostream>

#include "base/json_text.hpp"
#include "cli/common/table.hpp"
#include "cluster/model/access.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;
using Arguments = std::vector<std::string>;

constexpr const char* kUsage =
    "usage: clusterkit token new NAME RULE... [--expires TIME] [--certificate] [--replace]";

Object::Ptr answerIn(const std::string& body) {
  return Poco::JSON::Parser().parse(body).extract<Object::Ptr>();
}

std::string endOf(const Object::Ptr& token, const std::string& name, const std::string& never) {
  return token->isNull(name) ? never
                             : token->getValue<std::string>(name).substr(0, 19) + "Z";  // to the second
}

std::string rulesOf(const Object::Ptr& token) {
  const Array::Ptr rules = token->getArray("rules");
  std::string all;
  for (unsigned i = 0; i < rules->size(); ++i) all += (i == 0 ? "" : " ") + rules->getElement<std::string>(i);
  return all;
}

std::string answered(const http::ClientAnswer& answer) {
  if (answer.status == 404 && answer.body.find(R"("message":"there is no such path")") != std::string::npos)
    throw RequestRefused("this node runs a version without tokens: upgrade it, or ask another one");
  return checked(answer);
}

void printAccess(const Session& session, const http::ClientAnswer& answer) {
  const std::string body = answered(answer);
  if (session.output == Output::Json) {
    session.out << body << "\n";
    return;
  }
  const Object::Ptr access = answerIn(body);
  Table table({"ACCESS", "TOKENS", "ADMINISTERED UNTIL"});
  table.add({access->getValue<bool>("closed") ? "closed" : "open", access->get("tokens").toString(),
             endOf(access, "administered_until", access->getValue<bool>("administered") ? "for ever" : "-")});
  session.out << table.text();
  if (access->has("warning")) session.out << "\n" << access->getValue<std::string>("warning") << "\n";
}

struct NewToken {
  std::string name, expires;
  Arguments rules;
  bool certificate = false, replace = false;
};

NewToken tokenIn(const Arguments& arguments) {
  NewToken token;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (word == "--certificate")
      token.certificate = true;
    else if (word == "--replace")
      token.replace = true;
    else if (word == "--expires" && i + 1 < arguments.size())
      token.expires = arguments[++i];
    else if (word.starts_with("--"))
      throw UsageError(kUsage);
    else if (token.name.empty())
      token.name = word;
    else
      token.rules.push_back(word);
  }
  if (token.name.empty() || token.rules.empty()) throw UsageError(kUsage);
  if (token.certificate) token.name.insert(0, kCertificateToken);
  return token;
}

std::string targetOf(const std::string& name) { return "/v1/tokens/" + http::percentEncode(name); }

std::string bodyOf(const NewToken& token) {
  JsonText json;
  json.beginObject().key("rules").beginArray();
  for (const std::string& rule : token.rules) json.string(rule);
  json.endArray();
  if (!token.expires.empty()) json.field("expires_in", token.expires);
  return json.endObject().take();
}

}  // namespace

void showAccess(const Session& session, const Arguments&) {
  printAccess(session, session.client.get("/v1/access"));
}

void closeAccess(const Session& session, const Arguments&) {
  printAccess(session, session.client.post("/v1/access/close", ""));
}

void openAccess(const Session& session, const Arguments&) {
  printAccess(session, session.client.post("/v1/access/open", ""));
}

void newToken(const Session& session, const Arguments& arguments) {
  const NewToken wanted = tokenIn(arguments);
  const std::string target = targetOf(wanted.name) + (wanted.replace ? "?replace=true" : "");
  const std::string body =
      answered(session.client.put(target, bodyOf(wanted), {{"Content-Type", std::string(http::kJson)}}));
  if (session.output == Output::Json) {
    session.out << body << "\n";
    return;
  }
  const Object::Ptr made = answerIn(body);
  std::cerr << wanted.name << " may " << rulesOf(made) << ", until "
            << endOf(made, "expires_at", "it is revoked") << "\n";
  if (!wanted.certificate) session.out << made->getValue<std::string>("token") << "\n";
}

void listTokens(const Session& session, const Arguments&) {
  const std::string body = answered(session.client.get("/v1/tokens"));
  if (session.output == Output::Json) {
    session.out << body << "\n";
    return;
  }
  Table table({"TOKEN", "RULES", "ENDS", "MADE BY"});
  const Array::Ptr all = answerIn(body)->getArray("tokens");
  for (unsigned i = 0; i < all->size(); ++i) {
    const Object::Ptr token = all->getObject(i);
    const std::string by = token->getValue<std::string>("created_by");
    table.add({token->getValue<std::string>("name"), rulesOf(token),
               endOf(token, "expires_at", "never") + (token->getValue<bool>("expired") ? " (over)" : ""),
               by.empty() ? "-" : by});
  }
  session.out << table.text();
}

void revokeToken(const Session& session, const Arguments& arguments) {
  session.out << answered(session.client.del(targetOf(arguments[0]))) << "\n";
}

}  // namespace clusterkit::cli
