#include "http/server/responder.hpp"

#include <unistd.h>

#include "runtime/turn.hpp"

namespace clusterkit::http {

void Mailbox::push(Delivery delivery) {
  if (std::this_thread::get_id() == loop_) {
    local_.push_back(std::move(delivery));
    return;
  }
  {
    const std::lock_guard lock(mutex_);
    if (closed_) return;
    remote_.push_back(std::move(delivery));
    if (woken_) return;
  }
  wakeSoon();
}

void Mailbox::wakeSoon() {
  wakeAfterTurn(this, [self = shared_from_this()] {
    // Under the lock: the descriptor stays open until close() has taken the same lock.
    const std::lock_guard lock(self->mutex_);
    if (!self->closed_ && !std::exchange(self->woken_, true)) self->wake();
  });
}

void Mailbox::wake() {
  const std::uint64_t one = 1;
  // The only failure of an eventfd in non-blocking mode is a full counter, and then the loop is awake anyway.
  if (::write(wakeFd_, &one, sizeof one) < 0) return;
}

std::vector<Delivery> Mailbox::takeRemote() {
  const std::lock_guard lock(mutex_);
  woken_ = false;
  return std::exchange(remote_, {});
}

void Mailbox::close() {
  std::vector<Delivery>
      dropped;  // destroyed after the lock is released, because a destructor may call push()
  const std::lock_guard lock(mutex_);
  closed_ = true;
  dropped.swap(remote_);
}

Responder::~Responder() {
  if (mailbox_) fail({ErrorCode::internal, "the request was abandoned", Applied::unknown});
}

void Responder::respond(Response response) {
  const auto mailbox = std::exchange(mailbox_, nullptr);
  if (!mailbox) return;
  if (finish_) finish_(response);
  mailbox->push({id_, WholeAnswer{std::move(response)}});
}

void Responder::poll(MonotonicTime deadline, std::unique_ptr<LongPoll> poll) {
  finish_ = nullptr;  // It may hold a share of the write window, which a request that waits must not keep.
  if (auto mailbox = std::exchange(mailbox_, nullptr))
    mailbox->push({id_, PollBegin{deadline, std::move(poll)}});
}

void Responder::stream(Response head, std::unique_ptr<StreamSource> source) {
  if (auto mailbox = std::exchange(mailbox_, nullptr))
    mailbox->push({id_, StreamBegin{std::move(head), std::move(source)}});
}

void Responder::resume(Continuation work) { continueWith({std::move(work), false}); }

void Responder::offload(Continuation work) { continueWith({std::move(work), true}); }

void Responder::continueWith(Resumption next) {
  next.work = [finish = std::move(finish_), work = std::move(next.work)](Responder& successor) {
    if (finish) successor.beforeAnswer(finish);
    work(successor);
  };
  if (auto mailbox = std::exchange(mailbox_, nullptr)) mailbox->push({id_, std::move(next)});
}

}  // namespace clusterkit::http
