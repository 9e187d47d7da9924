// The table of keys says whether a running node reloads each key. These tests change every key, section by
// section. reload_test.cpp checks that a reloaded value takes effect. For the HTTP server's limits, a suite
// in tests/http checks that on a running server.
#include <Poco/JSON/Array.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "config/settings_schema.hpp"
#include "e2e/support/hooked_cluster.hpp"
#include "options/option_value.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::test {
namespace {

using Poco::JSON::Object;

// These are the new values of text keys, and of keys whose maximum would disturb the test.
const std::map<std::string, std::string> kValues = {
    {"node.id", "another"},
    {"node.name", "Berlin"},
    {"node.data_dir", "/elsewhere"},
    {"node.zone", "a"},
    {"node.weight", "7"},
    {"http.listen", "127.0.0.1:1"},
    {"http.advertise", "127.0.0.1:2"},
    {"http.allowed_hosts", "cluster.example"},
    {"cluster.name", "another"},
    {"cluster.seeds", "127.0.0.1:1"},
    {"cluster.rejoin", "127.0.0.1:1"},
    {"cluster.join_token_file", "admin.token"},
    {"cluster.max_voters", "7"},
    {"plugins.store", "memory"},
    {"plugins.transport", "inproc"},
    {"plugins.path", "."},
    {"rebalance.strategy", "rendezvous-md5"},
    {"sink.audit.events", "value_change"},
    {"sink.audit.subjects", "key:a"},
    {"sink.audit.backoff", "2s"},
    {"service.orders.address", "127.0.0.1:7001"},
    {"service.orders.name", "shop"},
    {"service.orders.id", "shop-1"},
    {"service.orders.tags", "blue"},
    {"service.orders.meta", "version=2"},
    {"service.orders.check", "script"},
    {"service.orders.check_command", "/bin/true"},
    {"service.orders.check_args", "--fast"},
    {"service.orders.check_id", "alive"},
    {"service.orders.check_name", "Alive"},
    {"service.orders.check_notes", "A note"},
    {"service.orders.output_bytes", "100"},
    {"check.ready.service", "orders"},
    {"check.ready.check", "https://127.0.0.1:1/"},
    {"check.ready.id", "is-ready"},
    {"check.ready.name", "Ready"},
    {"check.ready.notes", "A note"},
    {"check.ready.method", "POST"},
    {"check.ready.headers", "Accept: text/plain"},
    {"check.ready.body", "ping"},
    {"check.ready.output_bytes", "100"},
    {"check.ready.server_name", "orders.example"},
    {"http.max_body_size", "8MiB"},
    {"checks.targets", "127.0.0.0/8"},
    {"consul.listen", "127.0.0.1:1"},
    {"consul.datacenter", "dc2"},
    {"dns.listen", "127.0.0.1:1"},
    {"dns.domain", "ck.example"},
    {"dns.recursors", "127.0.0.1:1"},
};
// There is no other value with which this node would start.
const std::set<std::string> kWithoutChoice = {"plugins.consensus", "plugins.allow", "sink.audit.plugin",
                                              "consul.tls"};
// They do not go with the checks here: a script in the service's section, and a URL in the other.
const std::set<std::string> kOfOtherChecks = {"service.orders.no_redirects", "service.orders.tls",
                                              "service.orders.server_name",  "service.orders.any_certificate",
                                              "service.orders.method",       "service.orders.headers",
                                              "service.orders.body",         "check.ready.check_command",
                                              "check.ready.check_args",      "check.ready.tls"};
const std::map<std::string, std::string> kSectionNames = {
    {"sink", ".audit"}, {"service", ".orders"}, {"check", ".ready"}};

// Returns a suitable file for a key that names a file with specific content, and "" for any other key.
std::string fileFor(const std::string& key) {
  static const TempDir directory;
  static const TestAuthority authority;
  static const Certificate certificate = authority.issue("node");
  if (key == "http.tls_certificate") return certificate.certificate;
  if (key == "http.tls_key") return certificate.key;
  if (key.ends_with("authorities")) return authority.file();
  if (key != "cluster.secret_file") return {};
  const auto file = directory.write("secret", "0123456789abcdef0123456789abcdef");
  std::filesystem::permissions(file, std::filesystem::perms(0600));
  return file.string();
}

std::string written(const ck_option& row, std::int64_t number) {
  if (row.type == CK_TYPE_DURATION) return std::to_string(number / 1'000'000) + "ms";
  return std::to_string(number) + (row.type == CK_TYPE_SIZE ? "B" : "");
}

// Another than the default.
std::string otherValue(const std::string& key, const ck_option& row) {
  if (const auto given = kValues.find(key); given != kValues.end()) return given->second;
  if (std::string file = fileFor(key); !file.empty()) return file;
  const std::string before = row.fallback != nullptr ? row.fallback : "";
  if (row.type == CK_TYPE_BOOL) return before == "true" ? "false" : "true";
  if (row.type == CK_TYPE_ENUM)
    for (const std::string& choice : choicesOf(row))
      if (choice != before) return choice;
  return written(row, row.max);
}

std::set<std::string> keysIn(const Object::Ptr& response, const std::string& list) {
  std::set<std::string> keys;
  for (const auto& entry : *response->getArray(list))
    keys.insert(entry.extract<Object::Ptr>()->getValue<std::string>("key"));
  return keys;
}

std::string listOf(TakenBy way) {
  return way == TakenBy::Reload ? "taken" : way == TakenBy::Restart ? "restart" : "cluster";
}

class ReloadKeys : public HookedCluster {
 protected:
  Object::Ptr reload(TestNode& node) {
    node.writeConfig();
    const HttpAnswer response = node.send({.method = "POST", .target = "/v1/node/reload"});
    EXPECT_EQ(response.status, 200) << response.body;
    return Poco::JSON::Parser().parse(response.body).extract<Object::Ptr>();
  }
};

TEST_F(ReloadKeys, EachIsTakenOrNamedAsTheTableOfKeysSays) {
  const Settings before = {{"service.orders.address", "127.0.0.1:7000"}};
  TestNode& node = addHooked(before);
  ASSERT_TRUE(eventually([&] { return node.ready() && isDone(node); }));
  for (const SectionSchema& section : settingsSchema()) {
    const std::string name = section.named ? kSectionNames.at(section.kind) : "";
    std::map<std::string, std::string> listed;  // where the answer has to have each key
    std::map<std::string, std::optional<std::string>> old;
    for (const ck_option& row : section.rows) {
      const std::string key = section.kind + name + "." + row.name;
      if (kWithoutChoice.contains(key) || kOfOtherChecks.contains(key)) continue;
      listed[key] = listOf(section.takenBy(row));
      old[key] = node.setting(key);
      node.set(key, otherValue(key, row));
    }
    if (section.kind == "service") {  // its check is a script
      old["checks.scripts"] = std::nullopt;
      node.set("checks.scripts", "true");
    }
    const Object::Ptr response = reload(node);
    for (const auto& [key, expected] : listed)
      for (const char* list : {"taken", "restart", "cluster"})
        EXPECT_EQ(keysIn(response, list).contains(key), list == expected) << key << " in " << list;
    for (const auto& [key, value] : old) value ? node.set(key, *value) : node.unset(key);
    reload(node);
  }
  const Object::Ptr last = reload(node);
  EXPECT_TRUE(keysIn(last, "restart").empty()) << "what was cancelled waits for nothing";
  EXPECT_TRUE(node.ready());
}

}  // namespace
}  // namespace clusterkit::test
