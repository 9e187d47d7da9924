#include "log/lead/peers.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

// A follower counts beats instead of time, so that it does not blame the leader after it was paused itself.
constexpr int kSilentBeats = 4;

}  // namespace

const Peers::Heard* Peers::heard(std::uint64_t member) const {
  const auto found = heard_.find(member);
  return found == heard_.end() ? nullptr : &found->second;
}

bool Peers::hears(std::uint64_t member, MonotonicTime now) const {
  const Heard* last = heard(member);
  return last != nullptr && now - last->at < kSilentBeats * context_.beat();
}

std::uint64_t Peers::unreachableEpoch() const { return missedResponses_ > kSilentBeats ? task_.epoch : 0; }

void Peers::advance(const Task& task) {
  const Task before = std::exchange(task_, task);
  if (task.leader != before.leader || task.epoch != before.epoch) {
    missedResponses_ = leaderApplied_ = 0;
    leaderIsFull_ = false;
    beatAt_ = context_.now();
    std::erase_if(heard_,
                  [this](const auto& item) { return replica_.members().find(item.first) == nullptr; });
  }
  if (task.probesHolders && !before.probesHolders) beatAt_ = context_.now();
  if (needs_ != 0 && context_.due(needsUntil_)) needs_ = 0;
  if (task.leader == 0 && !task.probesHolders) return;

  const bool beats = context_.due(beatAt_);
  if (beats) {
    beatAt_ = context_.now() + context_.beat();
    context_.again();
    reader_.hint(leaderApplied_);  // The watch has had enough time to deliver these entries.
  }
  if (task.leader != 0) {
    missedResponses_ += beats ? 1 : 0;
    if (!beats && (reported_ == replica_.applied().index || !context_.due(reportAt_))) return;
    reported_ = replica_.applied().index;
    reportAt_ = context_.now() + 2 * context_.shortPause();
    send(task.leader, false);
  } else if (beats) {
    for (const auto& [member, holder] : reader_.view().holders)
      if (member != context_.self.id) send(member, false);
  }
}

// A message that the transport refuses is treated as lost. The next beat repeats it.
void Peers::send(std::uint64_t to, bool isReply) {
  const std::string bytes = encode(Note{context_.cluster, isReply, replica_.applied().index, task_.needs,
                                        context_.health.whyFull(context_.now()).has_value()});
  const ck_span part = span(bytes);
  const auto expires =
      static_cast<std::uint64_t>((context_.now() + context_.beat()).time_since_epoch().count());
  const ck_message message{sizeof(ck_message), CK_LANE_CONTROL, to, expires, &part, 1};
  std::uint64_t accepted = 0;
  if (context_.transport->send(context_.transportSelf, &message, 1, &accepted) != CK_OK)
    context_.host.count("etcd_messages_refused");
}

void Peers::onPeerUp(std::uint64_t member) {
  if (member == task_.leader || task_.probesHolders) send(member, false);
}

void Peers::onMessage(std::uint64_t from, std::string_view bytes) {
  const std::optional<Note> note = decode<Note>(bytes);
  if (!note || note->cluster != context_.cluster) return context_.host.count("etcd_messages_dropped");
  if (replica_.members().find(from) != nullptr) {
    heard_[from] = {context_.now(), note->applied};
    if (note->needs != 0 && note->needs >= needs_) {
      needs_ = note->needs;
      needsUntil_ = context_.now() + kSilentBeats * context_.beat();
    }
  }
  if (!note->isReply) return send(from, true);
  if (from != task_.leader) return;
  missedResponses_ = 0;
  leaderApplied_ = note->applied;
  leaderIsFull_ = note->full;
}

}  // namespace clusterkit::etcd
