// Sends a request to one node after the other until a response is final.
#pragma once

#include <clusterkit/client.hpp>
#include <functional>
#include <initializer_list>
#include <string>

#include "base/json_body.hpp"
#include "clients/cpp/client/connections.hpp"

namespace clusterkit {

// Returns a response with a 2xx status or one of the statuses in `also`. Throws ClientError for any other
// final response, and OutageError if there is none by `until` or the connections are aborted.
http::ClientAnswer ask(Connections& connections, const NodeRequest& request, MonotonicTime until,
                       std::initializer_list<int> also = {});
// Works like ask(), but builds the request again for each attempt.
http::ClientAnswer buildAndAsk(Connections& connections, const std::function<NodeRequest()>& request,
                               MonotonicTime until, std::initializer_list<int> also = {});

// Returns the applied index of the node that responded, or 0 if the response has none.
inline LogIndex indexOf(const http::ClientAnswer& response) {
  return LogIndex(response.number(http::kIndexHeader).value_or(0));
}

// Returns parse(), and turns a JsonError into the ClientError "bad_answer" with the outcome `applied`.
template <class Parse>
auto read(const Parse& parse, Applied applied = Applied::No) {
  try {
    return parse();
  } catch (const JsonError& error) {
    throw ClientError("bad_answer", std::string("no response from a node: ") + error.what(), applied);
  }
}

}  // namespace clusterkit
