#include "clients/contest.hpp"

#include <algorithm>

#include "clients/languages.hpp"

namespace clusterkit::test {

Contest::Contest(const std::vector<std::string>& addresses) {
  for (const Language& language : kLanguages) {
    Member& member =
        members_.emplace_back(Member{language.name, connected(language, addresses, R"(,"timeout_ms":3000)"),
                                     connected(language, addresses)});
    EXPECT_RESPONSE(member.observer, R"({"do":"observe","key":"contest"})", kOk);
    campaign(member);
  }
}

Contest::~Contest() {
  for (const Member& member : members_) member.candidate->kill();
}

void Contest::campaign(Member& member) {
  member.fence = 0;
  member.value = member.language + "-" + std::to_string(++campaigns_);
  member.candidate->send(R"({"do":"campaign","key":"contest","ttl_ms":3000,"wait_ms":600000,"value":")" +
                         member.value + "\"}");
}

void Contest::collectVictory(Member& member) {
  if (member.fence != 0 || !member.candidate->hasAnswer()) return;
  const auto response = member.candidate->answer();
  member.fence = response->optValue<std::uint64_t>("lock", 0);
  if (member.fence == 0) throw std::runtime_error(member.language + " gave up: " + text(response));
  EXPECT_TRUE(terms_.emplace(member.fence, member.value).second) << "two leaders have " << member.fence;
}

void Contest::collectObservations(Member& member) {
  const std::string next = R"({"do":"observed","wait_ms":1})";
  for (auto state = member.observer->ask(next); !state->has("timeout"); state = member.observer->ask(next)) {
    if (state->has("error")) throw std::runtime_error(member.language + " cannot observe: " + text(state));
    member.observed = state->optValue<std::uint64_t>("lock", 0);
    if (member.observed == 0) continue;
    EXPECT_GT(member.observed, member.highestObserved) << member.language << " observed a former leader";
    member.highestObserved = member.observed;
    member.observedValue = state->getValue<std::string>("value");
  }
  if (const auto term = terms_.find(member.highestObserved); term != terms_.end()) {
    EXPECT_EQ(member.observedValue, term->second) << member.language;
  }
}

std::uint64_t Contest::leader() {
  for (Member& member : members_) collectVictory(member);
  std::uint64_t leading = 0;
  for (Member& member : members_) {
    collectObservations(member);
    if (member.fence == 0) continue;
    const bool isReplaced = member.fence < terms_.rbegin()->first;
    if (member.candidate->ask(R"({"do":"leads"})")->getValue<bool>("leads")) {
      EXPECT_FALSE(isReplaced) << member.language << " still leads beside its successor";
      leading = member.fence;
      continue;
    }
    if (isReplaced) {
      EXPECT_FALSE(member.candidate->ask(R"({"do":"fenced","key":"work","value":"x"})")->has("version"));
    }
    member.candidate->ask(R"({"do":"resign"})");  // In an outage, this continues in the background.
    campaign(member);
  }
  return leading;
}

bool Contest::isSettled() {
  const std::uint64_t fence = leader();
  return fence != 0 &&
         std::ranges::all_of(members_, [&](const Member& one) { return one.observed == fence; });
}

}  // namespace clusterkit::test
