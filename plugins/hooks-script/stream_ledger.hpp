// Remembers the events that a stream script has been given, until the host has heard their verdicts.
#pragma once

#include <clusterkit/sink.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace clusterkit::script {

// The host learns only how many events at the start of a batch are done, and delivers the others again. The
// ledger keeps those from reaching the script twice, whether it has responded to them or still works on them.
// It is pure, and not thread-safe. Deliveries that are open at the same time must have different numbers.
class StreamLedger {
 public:
  // A delivery has an entry for each of its events. Positions rise in the order in which events were sent.
  using Positions = std::vector<std::uint64_t>;

  // Begins a delivery, and appends the events that the script does not have to `lines`.
  Positions open(const std::vector<Event>& events, std::string& lines);
  // Takes a response, and returns the position of its event. Returns nothing if no such event waits.
  std::optional<std::uint64_t> respond(std::uint64_t seq, const Verdict& verdict);
  // Ends a delivery, and counts the acknowledged events at its start in `done`. Returns the verdict of the
  // next event, or nothing if the script has not responded to it, or ack() if there is none.
  std::optional<Verdict> close(const Positions& positions, std::size_t& done);
  // Returns the number of the event, if the script has not responded to it.
  std::optional<std::uint64_t> waiting(std::uint64_t position) const;

  // Forgets what a script that has ended will never respond to.
  void forgetWaiting();
  // Forgets the verdicts that batches have left behind, for events with numbers from `first` to `last`.
  void forgetVerdicts(std::uint64_t first, std::uint64_t last);

 private:
  struct Entry {
    std::uint64_t seq;
    std::string json;  // Notices and gaps do not have a number of their own.
    bool ofBatch;
    std::optional<Verdict> verdict = {};
  };
  std::optional<std::uint64_t> find(const Event& event) const;
  void erase(std::uint64_t position);

  std::map<std::uint64_t, Entry> entries_;  // The key is the position.
  std::set<std::pair<std::uint64_t, std::uint64_t>>
      bySeq_;  // This has the number and position of each entry.
  std::uint64_t sent_ = 0;
};

}  // namespace clusterkit::script
