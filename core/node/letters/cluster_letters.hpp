// Merges the dead letters that all nodes store for a sink, and sends them in the order of their events.
#pragma once

#include <functional>
#include <memory>

#include "facade/sink_api.hpp"
#include "node/letters/letter_holders.hpp"

namespace clusterkit {

// ClusterLetters implements SinkApi::listMergedLetters() and SinkApi::resendLetters(). A letter never moves:
// the node that stores it delivers it through its own instance of the sink, also in standby, and then removes
// it. No state outlives a request, so a resend can be interrupted at any time and continued at any node.
//
// The class does no I/O. Use it on the node loop only, and destroy it together with `holders`.
class ClusterLetters {
 public:
  ClusterLetters(LetterHolders& holders, std::function<MonotonicTime()> now)
      : holders_(holders), now_(std::move(now)) {}

  void list(const facade::LetterRange& range, std::uint64_t limit,
            facade::Callback<facade::MergedLetters> done);
  void resend(const facade::ResendRequest& request, facade::Callback<facade::ResendReport> done);

 private:
  struct Round;
  void sendFrom(const std::shared_ptr<Round>& round, std::size_t index);

  LetterHolders& holders_;
  const std::function<MonotonicTime()> now_;
};

}  // namespace clusterkit
