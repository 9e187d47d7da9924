// Puts a FakeCluster on an outside engine, as the consensus' port and the status tracker would show it.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "api/support/fake_cluster.hpp"

namespace clusterkit::http::test {

inline EngineStatus etcdWith(EngineProblem problem = EngineProblem::None, std::string text = "") {
  EngineStatus engine;
  engine.name = "etcd";
  engine.failover = std::chrono::seconds(5);
  engine.problem = problem;
  engine.text = std::move(text);
  return engine;
}

inline void putOnEngine(FakeCluster& cluster, EngineStatus engine) {
  Membership membership = *cluster.membership();
  membership.quorumOutside = true;
  for (Member& member : membership.members) member.kind = MemberKind::Learner;
  cluster.setMembership(std::move(membership));
  cluster.view.engine = std::make_shared<const EngineStatus>(std::move(engine));
}

}  // namespace clusterkit::http::test
