// What the HTTP API needs of the node's hook sinks (facade/sink_api.hpp), made of the event journal.
#pragma once

#include <set>

#include "events/event_journal.hpp"
#include "events/letter_files.hpp"
#include "events/sink_roster.hpp"
#include "facade/sink_api.hpp"
#include "node/letters/cluster_letters.hpp"
#include "node/letters/letter_relay.hpp"
#include "node/reload/sink_reload.hpp"

namespace clusterkit {

class JournalControl final : public facade::SinkApi {
 public:
  // All outlive this object.
  JournalControl(EventLoop& loop, Coordinator& coordinator, EventJournal& journal, SinkRoster& roster,
                 LetterFiles& letters, SinkReload& reload, NodeId self, std::uint64_t boot);

  void listSinks(facade::Callback<std::vector<facade::SinkView>> done) override;
  void controlSink(std::string name, facade::SinkControl control, std::string by,
                   facade::Callback<facade::SinkView> done) override;
  void listDeadLetters(std::string name, std::uint64_t offset, std::uint64_t limit,
                       facade::Callback<facade::DeadLetterPage> done) override;
  void listMergedLetters(facade::LetterRange range, std::uint64_t limit,
                         facade::Callback<facade::MergedLetters> done) override;
  void resendLetters(facade::ResendRequest request, facade::Callback<facade::ResendReport> done) override;
  void listMissingSinks(facade::Callback<std::vector<MissingSink>> done) override;
  void retireSink(std::string name, std::string by, facade::Callback<facade::RetiredSink> done) override;

 private:
  using Answered = std::function<void(Result<SinkStatus>)>;
  facade::SinkView describe(const SinkStatus& status);
  void serveLetters(const LetterRequest& request, const LetterHolders::Answered& answered);
  void sendLetter(const std::string& name, EventSeq seq, const std::string& by, const Answered& answered);
  void eraseLetter(const SinkStatus& sink, EventSeq seq, const Answered& answered);

  EventLoop& loop_;
  const Coordinator& coordinator_;
  EventJournal& journal_;
  SinkRoster& roster_;
  LetterFiles& letters_;
  SinkReload& reload_;
  std::set<std::string> erasing_;  // Each of these sinks has a delivered letter that is being removed.
  LetterRelay relay_;
  ClusterLetters clusterLetters_{relay_, [this] { return loop_.now(); }};
  Lifetime lifetime_;
};

}  // namespace clusterkit
