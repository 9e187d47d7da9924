#include "api/support/wake_rig.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <utility>

#include "api/common/state_feed.hpp"
#include "http/server/accept.hpp"

namespace clusterkit::http::test {
namespace {

std::string spoken(const Response& response) {
  return std::to_string(response.status) + " " + std::string(response.body.view());
}

std::string spoken(OutputQueue& out) {
  std::string text;
  for (const Bytes& part : out.unsent()) text += *part;
  return text;
}

}  // namespace

// The functions return what the client is told, which is empty while it waits.
struct WakeRig::Pending {
  std::optional<Response> response;
  std::unique_ptr<LongPoll> poll;
  std::unique_ptr<StreamSource> stream;

  Waiting* waiting() const { return poll ? static_cast<Waiting*>(poll.get()) : stream.get(); }
  Interest interest() const {
    Interest all;
    waiting()->describe(all);
    return all;
  }

  std::string look() {
    if (poll) return askPoll([this] { return poll->look(); });
    OutputQueue out;
    auto next = StreamSource::Next::More;
    while (stream && next == StreamSource::Next::More) next = stream->take(out);
    if (next == StreamSource::Next::End) stream.reset();
    return spoken(out);
  }

  std::string passDeadline() {
    if (poll) return askPoll([this] { return std::optional(poll->giveUp()); });
    const std::string taken = look();
    OutputQueue out;
    if (stream) stream->beat(out);
    return taken + spoken(out);
  }

  std::string askPoll(const std::function<std::optional<Response>()>& ask) {
    try {
      response = ask();
    } catch (const RequestError& refused) {
      response = errorResponse(refused.error());
    }
    if (!response) return {};
    poll.reset();
    return spoken(*response);
  }
};

struct WakeRig::Watcher {
  Watcher(std::uint64_t id, std::function<WakeRequest()> nextRequest)
      : slot(id), next(std::move(nextRequest)) {}

  Waiters::Slot slot;
  std::function<WakeRequest()> next;
  WakeRequest request;
  Pending real, model;
  bool wasWoken = false;
};

WakeRig::WakeRig(FakeCluster& cluster, RequestHandler& handler)
    : cluster_(cluster),
      handler_(handler),
      signaller_({{waiters_, std::make_shared<Mailbox>(-1)}}, std::make_shared<StateFeed>(cluster, cluster)) {
  cluster_.onChanges(this, [this] { signaller_.signal(); });
}

WakeRig::~WakeRig() {
  cluster_.onChanges(this, [] {});
}

WakeRig::Pending WakeRig::send(const WakeRequest& wanted) {
  const std::size_t mark = wanted.target.find('?');
  Request request;
  request.method = wanted.method;
  request.path = wanted.target.substr(0, mark);
  if (mark != std::string::npos) request.query = wanted.target.substr(mark + 1);
  request.headers = wanted.headers;
  request.body = wanted.body;
  request.remoteAddress = request.localAddress = "127.0.0.1";
  if (wanted.streams) request.headers.add("Accept", kEventStream);
  const auto mailbox = std::make_shared<Mailbox>(-1);
  mailbox->adoptThread();
  for (Continuation work = [&](Responder& to) { handler_.handle(request, to); };;) {
    Responder responder(mailbox, {}, request.method);
    try {
      work(responder);
    } catch (const RequestError& refused) {
      responder.fail(refused.error());
    }
    auto what = std::move(mailbox->takeLocal().at(0).what);
    if (auto* whole = std::get_if<WholeAnswer>(&what)) return {std::move(whole->response), {}, {}};
    if (auto* begun = std::get_if<PollBegin>(&what)) return {{}, std::move(begun->poll), {}};
    if (auto* begun = std::get_if<StreamBegin>(&what)) return {{}, {}, std::move(begun->source)};
    work = std::move(std::get<Resumption>(what).work);
  }
}

Response WakeRig::respondTo(const WakeRequest& request) {
  Pending pending = send(request);
  pending.look();
  pending.passDeadline();
  return std::move(pending.response).value();
}

void WakeRig::watch(std::function<WakeRequest()> next) {
  watchers_.push_back(std::make_unique<Watcher>(watchers_.size(), std::move(next)));
}

void WakeRig::begin(Watcher& watcher) {
  watcher.request = watcher.next();
  watcher.real = send(watcher.request);
  watcher.model = send(watcher.request);
  const std::string said = watcher.real.look();
  compare(watcher, said, watcher.model.look());
}

void WakeRig::compare(Watcher& watcher, const std::string& said, const std::string& modelSaid) {
  const bool isExcused = said.empty() && watcher.request.mayKeepWaiting && watcher.request.mayKeepWaiting();
  EXPECT_EQ(said, isExcused ? "" : modelSaid) << watcher.request.target;
  if (watcher.real.waiting() != nullptr && watcher.model.waiting() != nullptr)
    return waiters_->add(watcher.slot, watcher.real.interest());
  waiters_->remove(watcher.slot);
  watcher.real = {};
}

std::size_t WakeRig::settle() {
  std::vector<std::string> said(watchers_.size());
  std::size_t visits = 0;
  for (; const auto visit = waiters_->next(); ++visits) {
    Watcher& watcher = *watchers_[visit->id];
    watcher.real.waiting()->skip(visit->quiet);
    said[visit->id] = watcher.real.look();
    if (!said[visit->id].empty()) watcher.wasWoken = true;
  }
  for (std::size_t id = 0; id < watchers_.size(); ++id)
    if (Watcher& watcher = *watchers_[id]; watcher.real.waiting() != nullptr || !said[id].empty())
      compare(watcher, said[id], watcher.model.look());
  for (const auto& watcher : watchers_)
    if (watcher->real.waiting() == nullptr) begin(*watcher);
  return visits;
}

void WakeRig::passDeadlines() {
  // A new request may cause events, which the model's copies have to see.
  for (EventSeq seen; std::exchange(seen, cluster_.state()->nextEvent) != cluster_.state()->nextEvent;)
    settle();
  for (const auto& watcher : watchers_) {
    if (watcher->real.waiting() == nullptr) continue;
    watcher->real.waiting()->skip(waiters_->quietSpan(watcher->slot));
    const std::string said = watcher->real.passDeadline();
    compare(*watcher, said, watcher->model.passDeadline());
  }
}

std::vector<std::string> WakeRig::silentTargets() const {
  std::vector<std::string> targets;
  for (const auto& watcher : watchers_)
    if (!watcher->wasWoken) targets.push_back(watcher->request.target);
  return targets;
}

}  // namespace clusterkit::http::test
