// The lists of a watched service, against a model that copies everything.
#include "clients/cpp/client/discovery/instance_list.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace clusterkit::test {
namespace {

using List = ServiceWatch::List;

InstanceChanges::value_type listed(unsigned number, std::uint16_t port = 80) {
  Service one;
  one.node = "n" + std::to_string(number % 3);
  one.id = "web-" + std::to_string(number);
  one.port = port;
  one.tags = {"v1"};
  return {{one.node, one.id}, one};
}

InstanceChanges::value_type unlisted(unsigned number) { return {listed(number).first, std::nullopt}; }

List listOf(const InstanceChanges& model) {
  std::vector<Service> instances;
  for (const auto& [key, instance] : model)
    if (instance) instances.push_back(*instance);
  return std::make_shared<const std::vector<Service>>(std::move(instances));
}

TEST(InstanceList, FollowsAnyChangesAndNeverAltersAListThatIsInUse) {
  std::minstd_rand random(7);
  const auto below = [&](unsigned limit) { return static_cast<unsigned>(random() % limit); };
  InstanceList list;
  InstanceChanges model;
  List kept = list.newest(), keptContent = listOf(model);
  for (int step = 0; step < 2000; ++step) {
    InstanceChanges changes;
    for (unsigned count = below(6); count > 0; --count)
      changes.insert(below(3) == 0 ? unlisted(below(20)) : listed(below(20), below(2) == 0 ? 80 : 81));
    const List before = list.newest();
    const bool replaces = below(50) == 0;
    if (replaces) model.clear();
    for (const auto& [key, instance] : changes) model[key] = instance;
    replaces ? list.replace(changes) : list.apply(changes);

    ASSERT_TRUE(haveSameContent(list.newest(), listOf(model))) << step;
    ASSERT_EQ(list.newest() == before, haveSameContent(before, listOf(model))) << step;
    ASSERT_TRUE(haveSameContent(kept, keptContent)) << step;
    if (below(5) == 0) std::tie(kept, keptContent) = std::pair(list.newest(), listOf(model));
  }
}

// A copy of an instance has its tags at another address.
TEST(InstanceList, CopiesTheUnchangedInstancesOnlyOnce) {
  InstanceList list;
  list.replace({listed(2), listed(5)});
  std::set<const std::string*> copies;
  const List::weak_type first = list.newest();
  for (unsigned step = 0; step < 20; ++step) {
    const List known = list.newest();
    list.apply({step % 2 == 0 ? listed(0) : unlisted(0)});
    copies.insert(list.newest()->back().tags.data());
  }
  EXPECT_EQ(copies.size(), 2u);
  EXPECT_TRUE(first.expired());
}

}  // namespace
}  // namespace clusterkit::test
