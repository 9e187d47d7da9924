#include "stream_child.hpp"

#include <pthread.h>
#include <signal.h>

#include <algorithm>
#include <bit>

#include "ack_line.hpp"
#include "environment.hpp"
#include "os/secret_mask.hpp"

namespace clusterkit::script {
namespace {

constexpr std::chrono::nanoseconds kStopGrace = std::chrono::milliseconds(500);

Launch launchOf(const Settings& settings) {
  return {settings.file, settings.arguments, environmentOf(settings), settings.directory,
          AckPipe::onDescriptor3};
}

}  // namespace

StreamChild::StreamChild(Host host, const Settings& settings, StreamLedger ledger)
    : host_(host),
      settings_(settings),
      output_(host, settings.name, settings.maxOutput, settings.damper.get(), settings.secrets),
      process_(host, launchOf(settings), output_),
      ledger_(std::move(ledger)) {
  // A new thread takes over this one's mask; signals of the process are none of its business.
  sigset_t all, before;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  try {
    thread_ = std::thread([this] { serve(); });
  } catch (...) {
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    throw;
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  ::pthread_setname_np(thread_.native_handle(), "ck-script");
}

StreamChild::~StreamChild() {
  stop();
  waitEnd();
}

void StreamChild::stop() {
  stop_ = true;
  wake_.raise();
}

bool StreamChild::accepting() const {
  const std::lock_guard lock(mutex_);
  return refusal_.empty();
}

void StreamChild::waitEnd() {
  if (thread_.joinable()) thread_.join();
}

StreamLedger StreamChild::verdicts() const {
  const std::lock_guard lock(mutex_);
  StreamLedger kept = ledger_;
  kept.forgetWaiting();
  return kept;
}

Verdict StreamChild::deliver(SinkBatch& batch, Kind kind) {
  Waiter waiter{batch.events.front().seq(), batch.events.front().deadline(), {}};
  std::unique_lock lock(mutex_);
  if (!refusal_.empty()) return retry(refusal_);
  if (std::ranges::count(waiters_, waiter.seq, &Waiter::seq) != 0)
    return retry("the script has this event already");
  if (waiters_.empty() && kind == Kind::Single) ledger_.forgetVerdicts(waiter.seq, waiter.seq);
  if (waiters_.empty() && kind == Kind::Batch) ledger_.forgetVerdicts(0, waiter.seq - 1);
  const StreamLedger::Positions positions = ledger_.open(batch.events, outbox_);
  for (const std::uint64_t position : positions)
    if (ledger_.waiting(position)) waiter.open.insert(position);
  waiter.released = waiter.open.empty();
  waiters_.push_back(&waiter);
  newest_ = batch.events.back().seq();
  lock.unlock();
  wake_.raise();
  lock.lock();
  answered_.wait(lock, [&] { return waiter.released; });
  std::erase(waiters_, &waiter);
  if (auto verdict = ledger_.close(positions, batch.done)) return *std::move(verdict);
  return refusal_.empty() ? Verdict{CK_AGAIN, "the script is still working"} : retry(refusal_);
}

void StreamChild::serve() noexcept {
  try {
    run();
    const auto& status = process_.exit();
    const std::string lastLine = settings_.maxOutput != 0 ? output_.lastLine() : "";
    reason_ = status ? "the script ended, " + describeFailure(*status, settings_.file, lastLine)
                     : "the script hangs";
  } catch (...) {
    reason_ = currentError().msg;
  }
  refuseAll(reason_);
}

void StreamChild::run() {
  while (!process_.exit() && !(stop_ && process_.stuck())) {
    process_.step(nextDeadline(), wake_.descriptor());
    wake_.lower();
    takeOutbox();
    readAcks();
    if (stop_) {
      process_.spareDaemons();
      end(kStopGrace, "the sink is stopping");
    } else if (const auto seq = checkDeadlines()) {
      host_.log(CK_LOG_WARN, "script_hangs", {{"script", settings_.name}, {"seq", *seq}});
      end(settings_.killAfter,
          "deadline of event " + std::to_string(*seq) + " exceeded, the script is restarted");
    } else if (badInARow_ > kMostBadLines) {
      end(settings_.killAfter, "the script wrote an invalid response, and is restarted");
    }
  }
}

void StreamChild::takeOutbox() {
  const std::lock_guard lock(mutex_);
  if (outbox_.empty()) return;
  process_.send(std::exchange(outbox_, {}));
  output_.begin(newest_);
}

void StreamChild::readAcks() {
  ackLines_.feed(process_.takeAcks(), [this](const LineSplitter::Piece& piece) { onAckLine(piece); });
}

void StreamChild::onAckLine(const LineSplitter::Piece& piece) {
  const auto answer = piece.whole ? parseAckLine(piece.text, settings_.secrets) : std::nullopt;
  std::unique_lock lock(mutex_);
  const auto position =
      answer && refusal_.empty() ? ledger_.respond(answer->seq, answer->verdict) : std::nullopt;
  if (!position) {
    const bool late = !refusal_.empty();
    lock.unlock();
    if (!late) ignoreLine(piece);
    return;
  }
  for (Waiter* waiter : waiters_) {
    if (waiter->released || *position > *waiter->open.rbegin()) continue;
    waiter->progress = true;
    waiter->open.erase(*position);
    waiter->released = waiter->open.empty();
    if (waiter->released) answered_.notify_all();
  }
  process_.spareDaemons();
  useful_ = true;
  badInARow_ = 0;
}

void StreamChild::ignoreLine(const LineSplitter::Piece& piece) {
  ++badInARow_;
  if (!std::has_single_bit(++badLines_)) return;  // the 1st, 2nd, 4th, 8th...
  constexpr std::size_t kShown = 200;
  // A later piece of a long line may begin within a secret.
  const std::string line =
      piece.startsLine ? maskExcerpt({{}, piece.text, !piece.whole}, settings_.secrets).substr(0, kShown)
                       : "...";
  host_.log(CK_LOG_WARN, "script_answer_ignored",
            {{"script", settings_.name},
             {"line", line},
             {"ignored", badLines_},
             {"allowed", "SEQ | ok SEQ | retry SEQ [text] | reject SEQ [text], of an event that waits"}});
}

std::uint64_t StreamChild::nextDeadline() const {
  const std::lock_guard lock(mutex_);
  std::uint64_t next = 0;
  for (const Waiter* waiter : waiters_)
    if (!waiter->released && waiter->deadline != 0 && (next == 0 || waiter->deadline < next))
      next = waiter->deadline;
  return next;
}

std::optional<std::uint64_t> StreamChild::checkDeadlines() {
  const std::lock_guard lock(mutex_);
  const std::uint64_t now = host_.now();
  for (Waiter* waiter : waiters_) {
    if (waiter->released || waiter->deadline == 0 || waiter->deadline > now) continue;
    if (!waiter->progress) return ledger_.waiting(*waiter->open.begin());
    waiter->released = true;
    answered_.notify_all();
  }
  return std::nullopt;
}

void StreamChild::end(std::chrono::nanoseconds grace, const std::string& why) {
  refuseAll(why);
  process_.terminate(std::min(grace, settings_.killAfter));
}

void StreamChild::refuseAll(const std::string& why) {
  const std::lock_guard lock(mutex_);
  if (refusal_.empty()) refusal_ = why;
  for (Waiter* waiter : waiters_) waiter->released = true;
  outbox_.clear();
  answered_.notify_all();
}

}  // namespace clusterkit::script
