// A cluster with two nodes and some services, and questions about it.
#pragma once

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "dns/zone.hpp"

namespace clusterkit::dns {

// Returns a text such as "web.service.consul A 10.0.0.7" or "… SRV 1 1 80 0a000007.addr.dc1.consul".
inline std::string textOf(const Record& record) {
  const std::string name = joined(record.name, 0, record.name.size());
  const std::string target = joined(record.target, 0, record.target.size());
  const auto numbers = [&] {
    std::string text;
    for (const unsigned number : {record.priority, record.weight, record.port})
      text += std::to_string(number) + " ";
    return text;
  };
  switch (record.type) {
    case Type::A: {
      std::string text;
      for (const char c : record.address)
        text += (text.empty() ? "" : ".") + std::to_string(static_cast<unsigned char>(c));
      return name + " A " + text;
    }
    case Type::Aaaa: return name + " AAAA";
    case Type::Srv: return name + " SRV " + numbers() + target;
    case Type::Txt: return name + " TXT " + record.text;
    case Type::Cname: return name + " CNAME " + target;
    case Type::Ptr: return name + " PTR " + target;
    case Type::Ns: return name + " NS " + target;
    case Type::Soa: return name + " SOA";
    case Type::Any: break;
  }
  return name;
}

class ZoneTest : public StateFixture {
 protected:
  void SetUp() override {
    NodeSpec one = nodeSpec(1), two = nodeSpec(2);
    one.version = two.version = versionWithLevel("0.8.0", kOldestLiveLevel);
    one.httpAddress = "10.0.0.1:8080";
    one.zone = "rack-7";
    two.httpAddress = "10.0.0.2:8080";
    ASSERT_TRUE(run(CreateCluster{clusterFacts(4, 2), one, levelOf(one.version)}).applied());
    ASSERT_TRUE(run(AddNode{two, {}}).applied());
    ASSERT_TRUE(run(status(2, NodeStatus::Active)).applied());
    assign({{PartitionId(3), owners({2, 1})}});
  }

  void add(const std::string& node, ServiceSpec spec, CheckStatus status = CheckStatus::Passing,
           ServiceRecord service = {}) {
    service.node = node;
    service.spec = std::move(spec);
    ServiceCheck& check = service.checks.emplace_back();
    check.spec.id = "check-" + service.spec.id;
    check.status = status;
    const Outcome outcome = run(RegisterService{service});
    ASSERT_TRUE(outcome.applied()) << outcome.message;
  }

  // Adds a passing instance on node-1. The service's name is the part of `id` before the first "-".
  void addAt(const std::string& id, const std::string& address, std::uint32_t weight = 1) {
    ServiceRecord weighted;
    weighted.passingWeight = weight;
    add("node-1", {id.substr(0, id.find('-')), id, address, 80, {}, {}}, CheckStatus::Passing, weighted);
  }

  Answer ask(const std::string& name, Type type = Type::A) {
    return zone_.answer(state(), {labelsOf(name), type, SIZE_MAX, outside_});
  }
  std::vector<std::string> answers(const std::string& name, Type type = Type::A) {
    std::vector<std::string> out;
    for (const Record& record : ask(name, type).answers) out.push_back(textOf(record));
    return out;
  }

  OutsideHosts outside_;
  Zone zone_{{{"consul"}, "dc1", "node-1"}};
};

}  // namespace clusterkit::dns
