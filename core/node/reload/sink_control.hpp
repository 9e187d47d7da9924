// What the HTTP API needs of the node's hook sinks (facade/sink_api.hpp), made of the event journal.
#pragma once

#include "events/event_journal.hpp"
#include "facade/sink_api.hpp"
#include "node/reload/sink_reload.hpp"

namespace clusterkit {

class JournalControl final : public facade::SinkApi {
 public:
  // All outlive this object.
  JournalControl(EventLoop& loop, EventJournal& journal, SinkReload& reload)
      : loop_(loop), journal_(journal), reload_(reload) {}

  void listSinks(facade::Callback<std::vector<facade::SinkView>> done) override;
  void controlSink(std::string name, facade::SinkControl control, std::string by,
                   facade::Callback<facade::SinkView> done) override;

 private:
  EventLoop& loop_;
  EventJournal& journal_;
  SinkReload& reload_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
