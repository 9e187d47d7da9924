// The hook sinks of this node: GET /v1/sinks, GET /v1/sinks/{name}, POST .../pause, .../resume,
// .../replay?since=SEQ, .../reload, .../skip, .../retire; GET .../dead-letters, POST .../dead-letters/{seq}/send.
// The dead letters of all nodes: GET /v1/dead-letters/{name}, POST /v1/dead-letters/{name}/send.
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/stream_authorization.hpp"
#include "base/json_text.hpp"
#include "http/common/query.hpp"
#include "join/peer_auth_filter.hpp"

namespace clusterkit::http {
namespace {

using facade::LetterHolder, facade::LetterRange, facade::MergedLetters, facade::ResendReport,
    facade::ResendRequest;

constexpr std::uint64_t kUsualLetters = 20, kMaxLetters = 100;

void writeFailures(JsonText& json, const FailedPartitions& failed) {
  if (failed.count == 0) return;
  json.field("failed_count", failed.count).key("failed_partitions").beginArray();
  for (const std::string& partition : failed.named) json.string(partition);
  json.endArray();
  if (std::ranges::all_of(failed.errors, &std::string::empty)) return;
  json.key("errors").beginArray();
  for (const std::string& error : failed.errors) json.string(error);
  json.endArray();
}

void writeProgram(JsonText& json, const ProgramStatus& program) {
  json.beginObject().field("name", program.name).field("state", toString(program.state));
  json.field("runs", program.runs).field("lag", program.lag).field("pending_calls", program.pendingCalls);
  writeFailures(json, program.failed);
  json.endObject();
}

void writeSink(JsonText& json, const SinkView& sink) {
  json.beginObject().field("name", sink.name).field("plugin", sink.plugin).field("scope", sink.scope);
  json.field("state", sink.state).field("delivered", sink.delivered.value);
  const std::uint64_t newest = std::max(sink.newest.value, sink.delivered.value);
  json.field("newest", newest).field("lag", newest - sink.delivered.value);
  json.field("under_way", sink.underWay).field("attempts", sink.attempts);
  json.field("delivered_total", sink.deliveredTotal).field("retries_total", sink.retriesTotal);
  json.field("dead_letters_total", sink.deadLettersTotal).field("last_error", sink.lastError);
  json.field("isolation", sink.isolated ? "process" : "inline").field("restarts_total", sink.restartsTotal);
  if (sink.recentRestarts != 0) json.field("recent_restarts", sink.recentRestarts);
  if (sink.recentDeadLetters != 0) json.field("recent_dead_letters", sink.recentDeadLetters);
  if (sink.storedLetters) json.field("dead_letters_stored", *sink.storedLetters);
  if (sink.retrying) json.flag("retrying", true);
  if (sink.failing) json.flag("failing", true);
  if (!sink.retriedType.empty()) json.field("retried_type", sink.retriedType);
  if (sink.movesData) json.flag("moves_data", true);
  if (sink.copies) json.flag("copies", true);
  if (sink.kept != 0) json.field("kept", sink.kept);
  if (sink.gapsTotal != 0) json.field("gaps_total", sink.gapsTotal);
  if (sink.recentGaps != 0) json.field("recent_gaps", sink.recentGaps);
  if (sink.recentGapEvents != 0) json.field("recent_gap_events", sink.recentGapEvents);
  if (sink.backlogBytes != 0) json.field("backlog_bytes", sink.backlogBytes);
  if (!sink.backlogError.empty()) json.field("backlog_error", sink.backlogError);
  if (sink.cannotStart) json.flag("cannot_start", true);
  if (sink.pid != 0) json.field("pid", sink.pid);
  if (!sink.lastExit.empty()) json.field("last_exit", sink.lastExit);
  if (sink.crashedAt) json.field("crashed_at", sink.crashedAt.value);
  writeFailures(json, sink.failed);
  json.endObject();
}

Response sinkResponse(const SinkView& sink) {
  JsonText json;
  writeSink(json, sink);
  return jsonResponse(json.take());
}

void writeMissingSink(JsonText& json, const MissingSink& sink) {
  json.beginObject()
      .field("name", sink.name)
      .field("lag", sink.lag)
      .flag("had_undelivered", sink.hadUndelivered);
  json.field("seconds_left", sink.secondsLeft).field("backlog_bytes", sink.backlogBytes);
  if (!sink.backlogError.empty()) json.field("backlog_error", sink.backlogError);
  json.endObject();
}

// Programs and missing sinks are not among the sinks, because released clients would offer to pause them, and
// fail a check for their lag.
Response sinksResponse(const std::vector<SinkView>& sinks, const std::vector<MissingSink>& missing,
                       const std::vector<ProgramStatus>& programs) {
  JsonText json;
  json.beginObject().key("sinks").beginArray();
  for (const SinkView& sink : sinks) writeSink(json, sink);
  json.endArray();
  if (!missing.empty()) {
    json.key("missing").beginArray();
    for (const MissingSink& sink : missing) writeMissingSink(json, sink);
    json.endArray();
  }
  if (!programs.empty()) {
    json.key("programs").beginArray();
    for (const ProgramStatus& program : programs) writeProgram(json, program);
    json.endArray();
  }
  return jsonResponse(json.endObject().take());
}

Response deadLettersResponse(const DeadLetterPage& page) {
  JsonText json;
  json.beginObject().field("total", page.total);
  if (page.overwritten != 0) json.field("overwritten", page.overwritten);
  json.key("letters").beginArray();
  for (const std::string& letter : page.letters) json.raw(letter);
  return jsonResponse(json.endArray().endObject().take());
}

// Writes the field "nodes", and the sum of their letters as the field `sum`.
void writeHolders(JsonText& json, const char* sum, const std::vector<LetterHolder>& holders) {
  std::uint64_t total = 0;
  json.key("nodes").beginArray();
  for (const LetterHolder& holder : holders) {
    total += holder.total;
    json.beginObject().field("id", holder.node);
    if (holder.silence.empty())
      json.field("total", holder.total);
    else
      json.field("silence", holder.silence);
    if (holder.overwritten != 0) json.field("overwritten", holder.overwritten);
    json.endObject();
  }
  json.endArray().field(sum, total);
}

Response mergedLettersResponse(const MergedLetters& page) {
  JsonText json;
  json.beginObject().field("scope", page.leaderScope ? "leader" : "every");
  writeHolders(json, "total", page.holders);
  if (page.next) json.field("next", page.next.value);
  json.key("letters").beginArray();
  for (const MergedLetters::Letter& letter : page.letters) {
    JsonText head;
    head.beginObject().field("node", letter.node);
    if (letter.seq) head.field("seq", letter.seq.value);
    json.raw(head.take() + "," + std::string(std::string_view(letter.json).substr(!letter.json.empty())));
  }
  return jsonResponse(json.endArray().endObject().take());
}

Response resendResponse(const ResendReport& report) {
  JsonText json;
  writeHolders(json.beginObject().field("sent", report.sent), "left", report.holders);
  if (report.last) json.field("last", report.last.value);
  if (report.next) json.field("next", report.next.value);
  if (const auto& failed = report.failed) {
    json.key("failed").beginObject().field("seq", failed->seq.value).field("node", failed->node);
    json.field("message", failed->why.message);
    json.field("outcome", failed->why.kind == FailureKind::Unknown ? "unknown" : "not_applied").endObject();
  }
  return jsonResponse(json.endObject().take());
}

LetterRange parseRange(const Call& call, const Query& query) {
  if (query.text("node") == "") refuseRequest("node is empty; leave it out to ask all nodes");
  return {call.path[0], query.text("node").value_or(""), EventSeq(query.number("from").value_or(0))};
}

class SinksHandler {
 public:
  explicit SinksHandler(const Backends& backends)
      : cluster_(backends.cluster), sinks_(backends.sinks), programs_(backends.programs) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void show(Call& call) const;
  void replay(Call& call) const;
  void retire(Call& call) const;
  void listLetters(Call& call) const;
  void sendLetter(Call& call) const;
  void listMergedLetters(Call& call) const;
  void resendLetters(Call& call) const;
  void requireEventsRight(const Call& call) const;
  void control(Call& call, SinkControl control) const;

  const Cluster& cluster_;
  SinkApi& sinks_;
  ProgramApi& programs_;
};

void SinksHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/sinks", RequiredAccess::read(AccessArea::Admin).orAnotherNode(), 0,
              [this](Call& call) { list(call); }});
  router.add({Method::get, "/v1/sinks/{name}", RequiredAccess::read(AccessArea::Admin), 0,
              [this](Call& call) { show(call); }});
  const auto plain = [this](SinkControl what) {
    return [this, what](Call& call) {
      const Query none(call.request.query, {});
      control(call, what);
    };
  };
  router.add({Method::post, "/v1/sinks/{name}/pause", RequiredAccess::write(AccessArea::Admin), 0,
              plain(PauseSink{})});
  router.add({Method::post, "/v1/sinks/{name}/resume", RequiredAccess::write(AccessArea::Admin), 0,
              plain(ResumeSink{})});
  router.add({Method::post, "/v1/sinks/{name}/reload", RequiredAccess::write(AccessArea::Admin), 0,
              plain(ReloadSink{})});
  router.add({Method::post, "/v1/sinks/{name}/skip", RequiredAccess::write(AccessArea::Admin), 0,
              plain(SkipEvent{})});
  router.add({Method::post, "/v1/sinks/{name}/replay", RequiredAccess::write(AccessArea::Admin), 0,
              [this](Call& call) { replay(call); }});
  router.add({Method::post, "/v1/sinks/{name}/retire", RequiredAccess::write(AccessArea::Admin), 0,
              [this](Call& call) { retire(call); }});
  router.add({Method::get, "/v1/sinks/{name}/dead-letters", RequiredAccess::read(AccessArea::Admin), 0,
              [this](Call& call) { listLetters(call); }});
  router.add({Method::post, "/v1/sinks/{name}/dead-letters/{seq}/send",
              RequiredAccess::write(AccessArea::Admin), 0, [this](Call& call) { sendLetter(call); }});
  router.add({Method::get, "/v1/dead-letters/{name}", RequiredAccess::read(AccessArea::Admin), 0,
              [this](Call& call) { listMergedLetters(call); }});
  router.add({Method::post, "/v1/dead-letters/{name}/send", RequiredAccess::write(AccessArea::Admin), 0,
              [this](Call& call) { resendLetters(call); }});
}

void SinksHandler::list(Call& call) const {
  const Query none(call.request.query, {});
  // Without a secret anybody can claim to be a node, and errors may name receivers.
  const bool unproved = call.request.headers.find(kAskerHeader) != nullptr && call.by != kByNode &&
                        cluster_.reader.state()->accessClosed;
  using MissingList = std::vector<MissingSink>;
  using ProgramList = std::vector<ProgramStatus>;
  const auto addTheRest = [this, unproved](Responder& responder, std::vector<SinkView> sinks) {
    if (unproved)
      for (SinkView& sink : sinks) sink.lastError = sink.lastExit = {};
    const auto addPrograms = [this, sinks = std::move(sinks)](Responder& next, MissingList missing) {
      programs_.listPrograms(
          answerTo<ProgramList>(next, [sinks, missing = std::move(missing)](const ProgramList& programs) {
            return sinksResponse(sinks, missing, programs);
          }));
    };
    sinks_.listMissingSinks(withAnswer<MissingList>(responder, addPrograms));
  };
  sinks_.listSinks(withAnswer<std::vector<SinkView>>(call.responder, addTheRest));
}

void SinksHandler::show(Call& call) const {
  const Query none(call.request.query, {});
  sinks_.listSinks(answerTo<std::vector<SinkView>>(
      call.responder, [name = call.path[0]](const std::vector<SinkView>& sinks) {
        for (const SinkView& sink : sinks)
          if (sink.name == name) return sinkResponse(sink);
        throw RequestError(ErrorCode::notFound, "this node has no sink '" + name + "'");
      }));
}

void SinksHandler::replay(Call& call) const {
  const Query query(call.request.query, {"since"});
  const auto since = query.number("since");
  if (!since)
    refuseRequest("since is missing: the sequence number of the last event that should not be redelivered");
  const std::uint64_t newest = cluster_.reader.state()->nextEvent.value - 1;
  if (*since > newest)
    refuseRequest("since = " + std::to_string(*since) + ": the newest event is " + std::to_string(newest));
  control(call, ReplaySink{EventSeq(*since)});
}

void SinksHandler::retire(Call& call) const {
  const Query none(call.request.query, {});
  std::string name = call.path[0];
  sinks_.retireSink(
      std::move(name), std::string(call.by),
      answerTo<RetiredSink>(call.responder, [](const RetiredSink& sink) {
        return jsonResponse(JsonText().beginObject().field("events", sink.events).endObject().take());
      }));
}

void SinksHandler::requireEventsRight(const Call& call) const {
  const auto state = cluster_.reader.state();
  const AccessToken* token = tokenOf(call.by, *state);
  if (token != nullptr && !permits(token->rules, {AccessArea::Events, AccessRight::Read}))
    throw RequestError(ErrorCode::forbidden, "dead letters are events: " + std::string(call.by) +
                                                 " lacks the permission events=read");
}

void SinksHandler::listLetters(Call& call) const {
  const Query query(call.request.query, {"offset", "limit"});
  const std::uint64_t offset = query.number("offset").value_or(0);
  const std::uint64_t limit = query.number("limit", kUsualLetters, 1, kMaxLetters);
  requireEventsRight(call);
  std::string name = call.path[0];
  sinks_.listDeadLetters(std::move(name), offset, limit,
                         answerTo<DeadLetterPage>(call.responder, deadLettersResponse));
}

void SinksHandler::sendLetter(Call& call) const {
  const Query none(call.request.query, {});
  const auto seq = parseDecimal(call.path[1]);
  if (!seq) refuseRequest("a dead letter is named by the number of its event");
  control(call, SendLetter{EventSeq(*seq)});
}

void SinksHandler::listMergedLetters(Call& call) const {
  const Query query(call.request.query, {"node", "from", "limit"});
  const LetterRange range = parseRange(call, query);
  const std::uint64_t limit = query.number("limit", kUsualLetters, 1, kMaxLetters);
  requireEventsRight(call);
  sinks_.listMergedLetters(range, limit, answerTo<MergedLetters>(call.responder, mergedLettersResponse));
}

void SinksHandler::resendLetters(Call& call) const {
  const Query query(call.request.query, {"node", "from", "seq", "force"});
  ResendRequest request{parseRange(call, query), query.has("seq"), query.flag("force"), std::string(call.by)};
  if (request.single && query.has("from")) refuseRequest("give either seq or from");
  if (request.single) request.range.from = EventSeq(*query.number("seq"));
  sinks_.resendLetters(std::move(request), answerTo<ResendReport>(call.responder, resendResponse));
}

void SinksHandler::control(Call& call, SinkControl control) const {
  std::string name = call.path[0];
  sinks_.controlSink(std::move(name), control, std::string(call.by),
                     answerTo<SinkView>(call.responder, sinkResponse));
}

}  // namespace

void addSinksRoutes(Router& router, const Backends& backends) { router.mount<SinksHandler>(backends); }

}  // namespace clusterkit::http
