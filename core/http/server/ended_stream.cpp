#include "http/server/ended_stream.hpp"

#include "base/json_text.hpp"

namespace clusterkit::http {

// The event has no id, so that the browser keeps its last one.
Response endedStream(std::string_view reason) {
  JsonText json;
  json.beginObject().field("reason", reason).endObject();
  Response response;
  response.contentType = kEventStream;
  response.body = Body("retry: 1000\nevent: end\ndata: " + json.take() + "\n\n");
  response.with("Vary", "Accept");
  return response;
}

}  // namespace clusterkit::http
