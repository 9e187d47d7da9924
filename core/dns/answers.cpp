#include "dns/answers.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "dns/packet.hpp"

namespace clusterkit::dns {

Answers::Answers(EventLoop& loop, const ServerOptions& options, Server::Ask ask, Server::ChangedAt changedAt)
    : loop_(loop),
      ask_(std::move(ask)),
      changedAt_(std::move(changedAt)),
      zone_(options.zone),
      recursors_(loop, options.recursors, options.recursorTimeout, options.onLookupFailure),
      seed_(loop.random64()) {}

bool Answers::answer(std::string_view packet, bool udp, const Send& send, bool mayWait) {
  const MonotonicTime now = loop_.coarseNow();
  cache_.follow(changedAt_());
  if (const Reply* kept = cache_.find(packet, udp, now)) {
    send(drawPacket(*kept, packet, ++seed_));
    return true;
  }
  std::set<std::string> due;  // hosts that the reply needs, and that are unknown or too old
  MonotonicTime until = MonotonicTime::max();
  const auto findHost = [&](const std::string& name) -> const HostAddresses* {
    const Recursors::Host* host = recursors_.find(name);
    if (host == nullptr || host->until <= now) due.insert(name);
    if (host == nullptr) return nullptr;
    until = std::min(until, host->until);
    return &host->known;
  };
  std::optional<Reply> reply = answerPacket(packet, udp, [&](Question question) {
    if (!recursors_.empty()) question.outside = findHost;
    return ask_(zone_, question);
  });
  if (!reply) return false;
  if (!due.empty() && mayWait) {
    const auto again = [this, asked = std::string(packet), udp, send] { answer(asked, udp, send, false); };
    if (recursors_.lookUp({due.begin(), due.end()}, again)) return true;
  }
  send(drawPacket(*reply, packet, ++seed_));
  if (due.empty()) cache_.keep(packet, udp, *std::move(reply), until);
  return true;
}

}  // namespace clusterkit::dns
