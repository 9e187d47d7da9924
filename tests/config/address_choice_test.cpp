// Tests which of several matching addresses a configuration gets, from one start of a node to the next.
#include <gmock/gmock.h>

#include <fstream>

#include "config/load_settings.hpp"
#include "datadir/folder_record.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

constexpr bool kOrdinary = false, kExtra = true;

class SeveralAddresses : public testing::Test {
 protected:
  Settings load() {
    const std::vector<std::string> flags{"node.id=n1", "node.data_dir=" + directory_.path().string(),
                                         "cluster.seeds=" + seeds_,
                                         "http.listen=${system.address." + selector_ + "}:8080",
                                         "node.zone=${system.address." + selector_ + "}"};
    ConfigSources sources{{}, flags, {}, directory_.path()};
    sources.machine.interfaces = [this] {
      ++listings_;
      return std::vector<Interface>{{"eth0", addresses_}};
    };
    sources.machine.seedAddresses = [this](const std::vector<Address>& seeds) {
      ++lookups_;
      return resolveSeeds(seeds);
    };
    return loadSettings(sources).settings;
  }
  // Returns the selected address, and records what a started node records.
  std::string start(std::vector<AssignedAddress> addresses) {
    addresses_ = std::move(addresses);
    const Settings settings = load();
    record_.addresses = settings.keptAddresses;
    writeRecord(directory_.path(), record_);
    return settings.http.listen.host;
  }

  test::TempDir directory_;
  FolderRecord record_{"sqlite", "raft", /*member=*/true, false, {}, {}};
  std::string selector_ = "eth0", seeds_;
  std::vector<AssignedAddress> addresses_;
  int listings_ = 0, lookups_ = 0;
};

TEST_F(SeveralAddresses, ANewNodeTakesTheOldestOrdinaryAddress) {
  record_.member = false;
  EXPECT_EQ(start({{"10.0.0.99", kOrdinary, 9}, {"10.0.0.7", kOrdinary, 5}}), "10.0.0.7");
  EXPECT_EQ(start({{"10.0.0.99", kExtra, 1}, {"10.0.0.7", kOrdinary, 5}}), "10.0.0.7");
  EXPECT_EQ(start({{"10.0.0.99", kExtra, 9}, {"10.0.0.7", kExtra, 5}}), "10.0.0.7");
  EXPECT_EQ(start({{"fd00::7", kOrdinary, 1}, {"10.0.0.7", kExtra, 5}}), "10.0.0.7");
}

TEST_F(SeveralAddresses, ASeedsAddressWinsUntilTheNodeHasJoined) {
  const std::vector<AssignedAddress> both{{"fd00::5054:1", kOrdinary, 1}, {"fd00::7", kExtra, 5}};
  record_.member = false;
  EXPECT_EQ(start(both), "fd00::5054:1");
  seeds_ = "[fd00::6]:8080, [FD00:0::7]:8080";
  record_.member = true;
  EXPECT_EQ(start(both), "fd00::7");
  seeds_ = "[fd00::5054:1]:8080";
  EXPECT_EQ(start(both), "fd00::7");
}

TEST_F(SeveralAddresses, ASeedMayBeAName) {
  seeds_ = "localhost:8080";
  EXPECT_EQ(start({{"127.0.0.2", kOrdinary, 1}, {"127.0.0.1", kOrdinary, 5}}), "127.0.0.1");
}

TEST_F(SeveralAddresses, AMemberKeepsItsAddressWhileTheMachineHasIt) {
  EXPECT_EQ(start({{"10.0.0.7", kExtra, 5}}), "10.0.0.7");
  EXPECT_EQ(start({{"10.0.0.99", kOrdinary, 1}, {"10.0.0.7", kExtra, 5}}), "10.0.0.7");
  EXPECT_EQ(start({{"10.0.0.8", kOrdinary, 5}}), "10.0.0.8");
  EXPECT_EQ(start({{"10.0.0.7", kOrdinary, 9}, {"10.0.0.8", kOrdinary, 5}}), "10.0.0.8");
  EXPECT_EQ(start({{"10.0.0.7", kOrdinary, 1}, {"10.0.0.8", kOrdinary, 5}}), "10.0.0.8");
  selector_ = "10.0.0.7/32";
  EXPECT_EQ(start(addresses_), "10.0.0.7");
}

TEST_F(SeveralAddresses, AStartBeforeDhcpDoesNotReplaceTheFormerAddress) {
  const AssignedAddress own{"10.0.0.7", kOrdinary, 5};
  for (const AssignedAddress& early : {AssignedAddress{"10.0.0.99", kExtra, 1}, {"fd00::7", kOrdinary, 1}}) {
    EXPECT_EQ(start({own}), "10.0.0.7");
    EXPECT_EQ(start({early}), early.text);
    EXPECT_EQ(start({early, own}), "10.0.0.7");
  }
  selector_ = "fd00::/64";
  seeds_ = "[fd00::1]:8080";
  const AssignedAddress slaac{"fd00::5054:1", kOrdinary, 1}, leased{"fd00::1", kOrdinary, 5};
  EXPECT_EQ(start({slaac, leased}), "fd00::1");
  EXPECT_EQ(start({slaac}), "fd00::5054:1");
  EXPECT_EQ(start({slaac, leased}), "fd00::1");
}

TEST_F(SeveralAddresses, AnInterfaceMeansIpv4AlsoInAClusterOnIpv6) {
  seeds_ = "[fd00::7]:8080";
  selector_ = "fd00::/64";
  EXPECT_EQ(start({{"fd00::7", kOrdinary, 1}, {"10.0.0.7", kOrdinary, 5}}), "fd00::7");
  selector_ = "eth0";
  EXPECT_EQ(start(addresses_), "10.0.0.7");
}

TEST_F(SeveralAddresses, TheRecordStaysSmallIfEachBootBringsAnotherAddress) {
  for (int boot = 1; boot <= 40; ++boot) {
    start({{"10.0.0." + std::to_string(boot)}});
    EXPECT_LE(record_.addresses.size(), 16U);
  }
}

TEST_F(SeveralAddresses, AMemberWithoutARecordedChoiceKeepsItsAddress) {
  addresses_ = {{"10.0.0.1", kOrdinary, 1}, {"10.0.0.7", kExtra, 5}, {"10.0.0.99", kExtra, 9}};
  seeds_ = "10.0.0.99:8080";
  for (const auto& [listen, kept] : {std::pair("10.0.0.7:9080", "10.0.0.7"), {"0.0.0.0:9080", "10.0.0.1"}}) {
    record_.transportOptions.values = {{"listen", listen}};
    writeRecord(directory_.path(), record_);
    EXPECT_EQ(load().http.listen.host, kept);
  }
}

TEST_F(SeveralAddresses, ListsTheInterfacesOnceAndLooksUpSeedsOnlyIfTheyDecide) {
  seeds_ = "10.0.0.6:8080";
  start({{"10.0.0.7"}, {"10.0.0.99"}});
  EXPECT_EQ(std::pair(listings_, lookups_), std::pair(1, 1));
  start({{"10.0.0.7"}, {"10.0.0.99"}});
  start({{"10.0.0.8"}});
  EXPECT_EQ(std::pair(listings_, lookups_), std::pair(3, 1));
}

TEST_F(SeveralAddresses, LeavesADamagedRecordToTheStart) {
  std::ofstream(directory_.path() / kRecordFile) << "{";
  EXPECT_EQ(start({{"10.0.0.7"}}), "10.0.0.7");
}

}  // namespace
}  // namespace clusterkit
