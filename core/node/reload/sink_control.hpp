// What the HTTP API needs of the node's hook sinks (facade/sink_api.hpp), made of the event journal.
#pragma once

#include "events/event_journal.hpp"
#include "events/letter_files.hpp"
#include "events/sink_roster.hpp"
#include "facade/sink_api.hpp"
#include "node/reload/sink_reload.hpp"

namespace clusterkit {

class JournalControl final : public facade::SinkApi {
 public:
  // All outlive this object.
  JournalControl(EventLoop& loop, const Coordinator& coordinator, EventJournal& journal, SinkRoster& roster,
                 LetterFiles& letters, SinkReload& reload)
      : loop_(loop),
        coordinator_(coordinator),
        journal_(journal),
        roster_(roster),
        letters_(letters),
        reload_(reload) {}

  void listSinks(facade::Callback<std::vector<facade::SinkView>> done) override;
  void controlSink(std::string name, facade::SinkControl control, std::string by,
                   facade::Callback<facade::SinkView> done) override;
  void listDeadLetters(std::string name, std::uint64_t offset, std::uint64_t limit,
                       facade::Callback<facade::DeadLetterPage> done) override;
  void listMissingSinks(facade::Callback<std::vector<MissingSink>> done) override;
  void retireSink(std::string name, std::string by, facade::Callback<facade::RetiredSink> done) override;

 private:
  using Answered = std::function<void(Result<SinkStatus>)>;
  void sendLetter(const std::string& name, EventSeq seq, const std::string& by, const Answered& answered);
  void eraseLetter(const SinkStatus& sink, EventSeq seq, const Answered& answered);

  EventLoop& loop_;
  const Coordinator& coordinator_;
  EventJournal& journal_;
  SinkRoster& roster_;
  LetterFiles& letters_;
  SinkReload& reload_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
