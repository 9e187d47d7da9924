// What a node reads of another node's HTTP answers: who is in the cluster that it joins, and who is there.
#include "base/json_body.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "http/common/errors.hpp"
#include "join/join_message.hpp"
#include "join/peer_status.hpp"

namespace clusterkit {
namespace {

void requireOneLine(const std::string& why) {
  fuzz::require(!why.empty() && why.find('\n') == std::string::npos, "a refusal is one line", why);
}

void readJoinReply(std::string_view text) {
  http::JoinReply reply;
  try {
    reply = http::parseJoinReply(text);
  } catch (const JsonError& refused) {
    return requireOneLine(refused.what());
  } catch (const http::RequestError& refused) {
    return requireOneLine(refused.error().message);
  }
  const std::string again = http::joinReplyBody(reply);
  fuzz::require(http::joinReplyBody(http::parseJoinReply(again)) == again,
                "a reply survives the way there and back", again);
}

}  // namespace
}  // namespace clusterkit

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  readJoinReply(fuzz::textOf(data, size));
  (void)parsePeerStatus("127.0.0.1:1", fuzz::textOf(data, size));
  return 0;
}
