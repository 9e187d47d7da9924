// From the keys of [http] to the certificates of the server, and what the log is told of them.
#include "node/frontends/server_tls.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "config/config_file.hpp"
#include "support/test_authority.hpp"

namespace clusterkit {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

class LoggedEvents final : public Log {
 public:
  bool enabled(LogLevel) const override { return true; }
  void write(LogLevel, std::string_view event, Fields) override { events.emplace_back(event); }
  std::vector<std::string> events;
};

class ServerTls : public testing::Test {
 protected:
  static Settings settingsWith(const std::string& keys) {
    return readSettings(parseIni("[node]\nid = n1\n[http]\nlisten = :8080\n" + keys, "c.ini"),
                        {"/etc/clusterkit", "/srv", "c.ini"});
  }
  Settings settingsOf(const test::Certificate& own) const {
    return settingsWith("tls_certificate = " + own.certificate + "\ntls_key = " + own.key + "\n");
  }
  std::string errorOf(const Settings& settings) {
    try {
      (void)serverTls(settings, log_);
    } catch (const ConfigError& error) {
      return error.what();
    }
    return "";
  }

  test::TestAuthority authority_;
  LoggedEvents log_;
};

TEST_F(ServerTls, IsThereOnlyWithACertificate) {
  EXPECT_EQ(serverTls(settingsWith(""), log_), nullptr);
  EXPECT_NE(serverTls(settingsOf(authority_.issue("n1")), log_), nullptr);
  EXPECT_THAT(log_.events, ElementsAre());
}

TEST_F(ServerTls, NamesTheKeyOfAFileThatCannotBeUsed) {
  const test::Certificate own = authority_.issue("n1"), other = authority_.issue("n2");
  EXPECT_THAT(errorOf(settingsOf({own.certificate, other.key})),
              AllOf(HasSubstr("c.ini:6: [http] tls_key = '" + other.key + "': "),
                    HasSubstr("does not belong to the certificate in " + own.certificate)));
  EXPECT_THAT(errorOf(settingsOf({"/nowhere.pem", own.key})),
              HasSubstr("c.ini:5: [http] tls_certificate = '/nowhere.pem': No such file or directory"));
}

TEST_F(ServerTls, TellsTheLogOfFilesThatChange) {
  const test::Certificate own = authority_.issue("n1");
  const auto tls = serverTls(settingsOf(own), log_);
  auto now = std::chrono::steady_clock::now();
  const auto later = [&] { return now += std::chrono::seconds(2); };
  std::filesystem::remove(own.certificate);
  (void)tls->at(later());
  authority_.issue("n1", {.commonName = "n1", .beginsIn = -7200, .endsIn = -3600});
  (void)tls->at(later());
  EXPECT_THAT(log_.events, ElementsAre("tls_files_refused", "tls_files_read", "certificate_not_valid"));
}

}  // namespace
}  // namespace clusterkit
