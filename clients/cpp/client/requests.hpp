// Asks one node after the other until the cluster has decided.
#pragma once

#include <clusterkit/client.hpp>
#include <functional>
#include <initializer_list>
#include <string>

#include "base/json_body.hpp"
#include "clients/cpp/client/connections.hpp"

namespace clusterkit {

// The answer: a success, or one of the statuses in `also`. Throws ClientError for any other, and when `until` is over.
http::ClientAnswer ask(Connections& connections, const NodeRequest& request, MonotonicTime until,
                       std::initializer_list<int> also = {});
// The same for a request that is made anew for each attempt.
http::ClientAnswer askAnew(Connections& connections, const std::function<NodeRequest()>& request,
                           MonotonicTime until, std::initializer_list<int> also = {});

// How far the node that answered had applied the log.
inline LogIndex indexOf(const http::ClientAnswer& answer) {
  return LogIndex(answer.number(http::kIndexHeader).value_or(0));
}

// What `parse` finds in an answer of a node. Throws ClientError when another program has answered.
template <class Parse>
auto read(const Parse& parse, Applied applied = Applied::No) {
  try {
    return parse();
  } catch (const JsonError& error) {
    throw ClientError("bad_answer", std::string("no response from a node: ") + error.what(), applied);
  }
}

}  // namespace clusterkit
