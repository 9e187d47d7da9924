// Seeded commands about a few prepared queries, whose names and sessions collide, and user events.
#pragma once

#include <array>
#include <random>
#include <string>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

class RandomConsulCommands {
 public:
  explicit RandomConsulCommands(unsigned seed) : random_(~seed) {}

  bool hasTurn() { return below(8) == 0; }

  CommandBody next(const ClusterState& state) {
    static constexpr std::array kNames = {"", "web", "WEB", "db", "query-0"};
    const std::string id = "query-" + std::to_string(below(4));
    if (below(4) == 0) return FireUserEvent{{id, kNames[below(kNames.size())], std::string(below(9), 'p')}};
    if (below(4) == 0) return DeleteQuery{id};
    PreparedQuery query{id, kNames[below(kNames.size())]};
    query.isTemplate = below(3) == 0;
    query.service = below(10) == 0 ? "" : "web";
    if (below(2) == 0) query.session = state.sessions.empty() ? "gone" : state.sessions.first()->key;
    return SetQuery{query, below(4) == 0};
  }

 private:
  std::size_t below(std::size_t limit) { return random_() % limit; }

  std::mt19937 random_;
};

}  // namespace clusterkit
