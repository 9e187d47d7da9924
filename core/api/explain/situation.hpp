// Collects the input of explanations and simulations.
#pragma once

#include <functional>

#include "api/common/api_answers.hpp"
#include "api/explain/inquiries.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::http {

using SituationWork = std::function<Response(explain::Situation, const AbortSwitch&)>;

// Acts as Inquiries::answer(), and gives `work` the situation as this node knows it. Only a leader marks
// nodes as down, so a node that has none first asks the others. It refuses before the node is in a cluster.
void answerInSituation(const Cluster& cluster, Inquiries& inquiries, Responder& responder,
                       SituationWork work);

// Keeps the plans of a dry run out of the node's cache. Returns its `goesOn`, which ends the run before the
// server's timeout for the request, and throws RequestError when the node stops.
std::function<bool()> prepareDryRun(const Cluster& cluster, explain::Situation& situation,
                                    const AbortSwitch& abort);

}  // namespace clusterkit::http
