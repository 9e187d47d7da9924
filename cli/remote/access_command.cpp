// `clusterkit access` and `clusterkit token`: authentication and permissions.

#include "base/blanks.hpp"
#include "base/json_text.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "cluster/model/access.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

Span endOf(const JsonBody& token, const std::string& name, const std::string& never) {
  const auto time = token.text(name);
  return time ? timeSpan(time->substr(0, 19) + "Z") : Span(never);  // Fractions of a second are cut.
}

std::string rulesOf(const JsonBody& token) {
  std::string all;
  for (const std::string& rule : token.texts("rules")) all += (all.empty() ? "" : " ") + rule;
  return all;
}

void printAccess(const Session& session, const http::ClientAnswer& response) {
  const auto access = shown(session, checked(response));
  if (!access) return;
  const char* always = session.forPeople() ? "never" : "for ever";
  Table table({"ACCESS", "TOKENS", session.forPeople() ? "ADMINISTRATION ENDS" : "ADMINISTERED UNTIL"});
  table.add({stateSpan(access->text("state").value_or(access->flag("closed") == true ? "closed" : "open")),
             std::to_string(access->requiredNumber("tokens")),
             endOf(*access, "administered_until", access->flag("administered") == true ? always : "-")});
  session.out.table(table);
  const auto warning = access->text("warning");
  if (!warning) return;
  session.out.line();
  session.out.line({*warning, Tone::Warning});
}

std::string tokenTarget(const std::string& name) { return "/v1/tokens/" + http::percentEncode(name); }

std::string tokenBody(const Arguments& arguments) {
  JsonText json;
  json.beginObject().key("rules").beginArray();
  for (std::size_t i = 1; i < arguments.words().size(); ++i)
    json.string(withoutOuterBlanks(arguments.word(i)));
  json.endArray();
  for (const auto& [flag, field] :
       {std::pair("--expires", "expires_in"), std::pair("--overlap", "overlap")}) {
    const auto times = arguments.values(flag);  // The last one applies.
    if (!times.empty() && !times.back().empty()) json.field(field, times.back());
  }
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

// Prints only the token on standard output. This is the only time that its secret is shown.
void newToken(const Session& session, const Arguments& arguments) {
  const bool certificate = arguments.has("--certificate");
  const std::string name = std::string(certificate ? kCertificateToken : "") + arguments.word(0);
  const std::string target = tokenTarget(name) + (arguments.has("--replace") ? "?replace=true" : "");
  const auto response =
      session.client.put(target, tokenBody(arguments), {{"Content-Type", std::string(http::kJson)}});
  const auto made = shown(session, checked(response));
  if (!made) return;
  standardError().line(name + " may " + rulesOf(*made) + ", until " +
                       endOf(*made, "expires_at", "it is revoked").text);
  if (made->text("overlap_ends_at"))
    standardError().line("its former secret works until " + endOf(*made, "overlap_ends_at", "").text);
  if (!certificate) session.out.line(made->requiredText("token"));
}

void listTokens(const Session& session, const Arguments&) {
  const auto response = shown(session, checked(session.client.get("/v1/tokens")));
  if (!response) return;
  Table table({"TOKEN", "RULES", "ENDS", "MADE BY"});
  for (const JsonBody& token : listIn(*response, "tokens")) {
    Span end = endOf(token, "expires_at", "never");
    if (token.flag("expired") == true) end = {end.text + " (over)", Tone::Bad, end.forPeople};
    table.add({cell(token, "name"), rulesOf(token), end, cell(token, "created_by", "-")});
  }
  session.out.table(table, "no tokens");
}

void revokeToken(const Session& session, const Arguments& arguments) {
  printDone(session, checked(session.client.del(tokenTarget(arguments.word(0)))),
            "token " + arguments.word(0) + " is revoked");
}

}  // namespace clusterkit::cli
