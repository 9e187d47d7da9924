// The promise to answer one request. A handler answers at once or keeps the responder and answers later from
// any thread; a request that waits costs a connection, not a thread.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <variant>
#include <vector>

#include "http/common/message.hpp"
#include "http/server/pending.hpp"

namespace clusterkit::http {

// One request on one connection. Numbers are never used twice while the server lives.
struct RequestId {
  std::uint64_t connection = 0;
  std::uint64_t serial = 0;
  friend bool operator==(const RequestId&, const RequestId&) = default;
};

class Responder;

// What a responder tells the loop.
struct WholeAnswer {
  Response response;
};
struct PollBegin {
  MonotonicTime deadline;
  std::unique_ptr<LongPoll> poll;
};
struct StreamBegin {
  Response head;
  std::unique_ptr<StreamSource> source;
};
struct Resumption {
  Continuation work;
  bool offloaded = false;
};
struct Delivery {
  RequestId id;
  std::variant<WholeAnswer, PollBegin, StreamBegin, Resumption> what;
};

// Carries deliveries from any thread to the loop and wakes it. Deliveries made on the loop's own thread take
// no lock.
class Mailbox : public std::enable_shared_from_this<Mailbox> {
 public:
  // `wakeFd`: an eventfd that the loop polls; the mailbox writes to it, the loop owns and closes it after
  // close().
  explicit Mailbox(int wakeFd) : wakeFd_(wakeFd) {}

  // [any] Ignored after close().
  void push(Delivery delivery);
  void wakeSoon();  // at the end of the caller's turn; many calls before the loop's next turn are one
  void wake();

  // [loop]
  void adoptThread() { loop_ = std::this_thread::get_id(); }
  std::vector<Delivery> takeLocal() { return std::exchange(local_, {}); }
  bool hasLocal() const { return !local_.empty(); }
  std::vector<Delivery> takeRemote();
  void close();

 private:
  const int wakeFd_;
  std::thread::id loop_;         // written before the first request exists
  std::vector<Delivery> local_;  // loop thread only
  std::mutex mutex_;
  std::vector<Delivery> remote_;  // guarded by mutex_
  bool woken_ = false;            // guarded by mutex_; since the last takeRemote()
  bool closed_ = false;           // guarded by mutex_
};

class Responder {
 public:
  Responder(std::shared_ptr<Mailbox> mailbox, RequestId id, Method method, ErrorWriter errors = errorResponse)
      : mailbox_(std::move(mailbox)), id_(id), method_(method), errors_(errors) {}
  Responder(Responder&&) noexcept = default;
  Responder& operator=(Responder&&) = delete;
  // A responder that is dropped without an answer answers 500, outcome unknown: no client waits for nothing.
  ~Responder();

  // `finish` may add to the answer, unless that is a poll or a stream. On the thread that answers.
  void beforeAnswer(std::function<void(Response&)> finish) {
    if (!finish_) {
      finish_ = std::move(finish);
      return;
    }
    finish_ = [first = std::move(finish_), then = std::move(finish)](Response& response) {
      first(response);
      then(response);
    };
  }

  // [any] Each ends the responder's life; a second answer is ignored.
  void respond(Response response);
  void fail(Error error) { respond(errors_(toldTo(method_, std::move(error)))); }
  // The answer is what `poll` says, at `deadline` at the latest.
  void poll(MonotonicTime deadline, std::unique_ptr<LongPoll> poll);
  // `head`, then what `source` gives, until it or the client ends.
  void stream(Response head, std::unique_ptr<StreamSource> source);
  // `work` goes on with the request on its HTTP loop, as a handler does, unless the client has left. For what takes
  // too long for the node's loop, on which the cluster calls back.
  void resume(Continuation work);
  // Like resume(), but `work` runs on the render thread of the request's loop. This is for large lists, which would
  // delay every other client of the loop. `work` must not use the request, or a cache that has no lock.
  void offload(Continuation work);

  bool pending() const { return mailbox_ != nullptr; }  // not yet answered by this object

 private:
  void continueWith(Resumption next);

  std::shared_ptr<Mailbox> mailbox_;  // null once answered or moved from
  RequestId id_;
  Method method_;
  ErrorWriter errors_;
  std::function<void(Response&)> finish_;
};

}  // namespace clusterkit::http
