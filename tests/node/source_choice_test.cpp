#include "node/source_choice.hpp"

#include <gmock/gmock.h>

#include "cluster/model/source_addresses.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// Chooses on a machine that has one interface for each list of addresses.
std::vector<std::string> chosenOn(const std::vector<std::vector<std::string>>& machine,
                                  const SourceFindings& findings) {
  std::vector<Interface> interfaces;
  for (const auto& addresses : machine) {
    Interface& interface = interfaces.emplace_back();
    for (const std::string& address : addresses) interface.addresses.push_back({address});
  }
  return chooseSourceAddresses(findings, interfaces);
}

// Returns whether a node records `source`, which is on the interface of its advertised address.
bool recordsBeside(const std::string& advertised, const std::string& source) {
  return !chosenOn({{advertised, source}}, {{advertised}, {}, {source}}).empty();
}

TEST(SourceChoice, NeedsNoInterfacesOnAnOrdinaryMachine) {
  EXPECT_FALSE(dependsOnInterfaces({{"10.0.0.1"}, {}, {"10.0.0.1", "127.0.0.1"}}));
  EXPECT_TRUE(dependsOnInterfaces({{"10.0.0.1"}, {}, {"10.0.0.9"}}));
  EXPECT_TRUE(dependsOnInterfaces({{"10.0.0.1"}, {"10.0.0.9"}, {"10.0.0.1"}}));
}

TEST(SourceChoice, RecordsEachSourceBesideAnAdvertisedAddressOnce) {
  EXPECT_THAT(
      chosenOn({{"fd00::1", "fd00::8", "fd00::9"}}, {{"fd00::1"}, {}, {"fd00::1", "fd00::9", "fd00::9"}}),
      ElementsAre("fd00::9"));
  EXPECT_TRUE(recordsBeside("10.0.0.1", "10.0.0.9"));
  EXPECT_TRUE(recordsBeside("10.0.0.1", "2001:db8::9"));
}

TEST(SourceChoice, RecordsNothingInAContainerOrOnAnotherInterface) {
  EXPECT_THAT(chosenOn({{"172.17.0.2"}}, {{"10.0.0.1"}, {}, {"172.17.0.2"}}), IsEmpty());
  EXPECT_THAT(chosenOn({{"10.0.0.1"}, {"10.1.0.1"}}, {{"10.0.0.1"}, {}, {"10.1.0.1"}}), IsEmpty());
}

TEST(SourceChoice, RecordsNoAddressThatOtherNetworksMayReuse) {
  EXPECT_FALSE(recordsBeside("192.0.2.1", "192.168.0.9"));
  EXPECT_FALSE(recordsBeside("fd00::1", "192.168.0.9"));
  EXPECT_FALSE(recordsBeside("10.0.0.1", "fd00::9"));
  EXPECT_FALSE(recordsBeside("fd00::1", "fe80::9"));
  EXPECT_FALSE(recordsBeside("10.0.0.1", "169.254.0.9"));
  EXPECT_FALSE(recordsBeside("10.0.0.1", "127.0.0.1"));
  EXPECT_FALSE(recordsBeside("127.0.0.1", "192.0.2.9"));
}

TEST(SourceChoice, KeepsAnUnusedAddressUntilTheMachineLosesIt) {
  const SourceFindings findings{{"fd00::1"}, {"fd00::8"}, {"fd00::9"}};
  EXPECT_THAT(chosenOn({{"fd00::1", "fd00::8", "fd00::9"}}, findings), ElementsAre("fd00::9", "fd00::8"));
  EXPECT_THAT(chosenOn({{"fd00::1", "fd00::9"}}, findings), ElementsAre("fd00::9"));
}

TEST(SourceChoice, DisplacesTheOldestUnusedAddressAndThenStaysStable) {
  SourceFindings findings{{"fd00::1"}, {}};
  std::vector<std::string> assigned = findings.advertised;
  for (int day = 10; day < 20; ++day) {
    findings.sources = {"fd00::10", assigned.emplace_back("fd00::" + std::to_string(day))};
    findings.recorded = chosenOn({assigned}, findings);
  }
  ASSERT_EQ(findings.recorded.size(), kMaxSourceAddresses);
  EXPECT_THAT(findings.recorded, ElementsAre("fd00::19", "fd00::18", "fd00::17", "fd00::16", "fd00::15",
                                             "fd00::14", "fd00::13", "fd00::10"));
  findings.sources = assigned;
  EXPECT_EQ(chosenOn({assigned}, findings), findings.recorded);
}

}  // namespace
}  // namespace clusterkit
