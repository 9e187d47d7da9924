// What a change of the cluster answers to Consul's clients.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <utility>

#include "api/common/api_answers.hpp"

namespace clusterkit::consul {

// Clients wait a little longer, and some of them take no answer for a broken node.
inline constexpr std::chrono::seconds kAnswerTime{3};

inline MonotonicTime answerDeadline() { return std::chrono::steady_clock::now() + kAnswerTime; }
facade::WriteOptions optionsFor(const http::Call& call);

using Respond = std::function<http::Response(const Outcome&)>;

// `respond` gets every outcome, refused ones too, and may throw RequestError.
void propose(const facade::Cluster& api, http::Call& call, CommandBody command, Respond respond);
// For commands that take locks.
void proposeLocks(const facade::Cluster& api, http::Call& call, CommandBody command, Respond respond);

// As `done`, but a failure NotFound has the text that `words` makes: clients compare it.
template <class T>
facade::Callback<T> whenNotFound(facade::Callback<T> done, std::function<std::string()> words) {
  return [done = std::move(done), words = std::move(words)](facade::Answer<T> answer) {
    if (!answer && answer.failure().kind == facade::FailureKind::NotFound) answer.failure().message = words();
    done(std::move(answer));
  };
}

// "true" for what was done, "false" when another change or another holder was faster. Everything else is an error.
http::Response trueOrFalse(const Outcome& outcome);
http::Response sayTrue();
// Throws: 400 for bad input, which clients do not send again, and 500 for every other refusal.
void requireApplied(const Outcome& outcome);

}  // namespace clusterkit::consul
