// The client libraries that all scenarios run with, and helpers that read their responses.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <ostream>
#include <sstream>

#include "clients/driver_process.hpp"

namespace clusterkit::test {

struct Language {
  std::string name;
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;
};

inline std::ostream& operator<<(std::ostream& out, const Language& language) { return out << language.name; }

inline std::string nameOfLanguage(const testing::TestParamInfo<Language>& language) {
  return language.param.name;
}

inline const std::string kPython = CLUSTERKIT_SOURCE_DIR "/clients/python/";
inline const Language kLanguages[] = {
    {"cpp", {CLUSTERKIT_CLIENT_DRIVER}, {}},
#ifdef CLUSTERKIT_GO_DRIVER
    {"go", {CLUSTERKIT_GO_DRIVER}, {}},
#endif
    {"python", {"/usr/bin/python3", kPython + "tests/driver.py"}, {{"PYTHONPATH", kPython + "src"}}},
    {"asyncio", {"/usr/bin/python3", kPython + "tests/driver_asyncio.py"}, {{"PYTHONPATH", kPython + "src"}}},
};

inline std::string text(const Poco::JSON::Object::Ptr& response) {
  std::ostringstream out;
  response->stringify(out);
  return out.str();
}

inline const std::string kOk = R"({"ok":true})";

#define EXPECT_RESPONSE(client, request, expected) EXPECT_EQ(text((client)->ask(request)), expected)

inline std::string quoted(const std::vector<std::string>& texts) {
  std::string list;
  for (const std::string& one : texts) list += (list.empty() ? "\"" : ",\"") + one + "\"";
  return "[" + list + "]";
}

// Returns the code and the outcome of an error, such as "version_conflict, not_applied".
inline std::string refusal(const Poco::JSON::Object::Ptr& response) {
  if (!response->has("error")) return text(response);
  EXPECT_NE(response->optValue<std::string>("message", ""), "") << text(response);
  return response->getValue<std::string>("error") + ", " + response->getValue<std::string>("outcome");
}

// Returns a client that tries these nodes in order. `more` adds request fields, such as `,"token":"t"`.
inline std::unique_ptr<DriverProcess> connected(const Language& language,
                                                const std::vector<std::string>& addresses,
                                                const std::string& more = "") {
  auto client = std::make_unique<DriverProcess>(language.command, language.environment);
  const auto response = client->ask(R"({"do":"connect","addresses":)" + quoted(addresses) + more + "}");
  EXPECT_TRUE(response->optValue("ok", false)) << text(response);
  return client;
}

}  // namespace clusterkit::test
