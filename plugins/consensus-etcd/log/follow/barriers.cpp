#include "log/follow/barriers.hpp"

namespace clusterkit::etcd {
namespace {

constexpr std::size_t kMaxBarriers = 65'536;

}  // namespace

void Barriers::add(ck_token token) {
  if (asking_.size() + applying_.size() >= kMaxBarriers)
    context_.host.fail(token, CK_AGAIN, "too many reads are in progress");
  else
    asking_.push_back({token, context_.now() + 2 * context_.lease(), reader_.askHead()});
}

ck_token Barriers::pop(std::deque<Waiting>& from) {
  const ck_token token = from.front().token;
  from.pop_front();
  return token;
}

void Barriers::advance() {
  const View& view = reader_.view();
  for (; !asking_.empty() && asking_.front().awaited <= view.read; asking_.pop_front())
    applying_.push_back({asking_.front().token, asking_.front().deadline, view.head.index});
  while (!applying_.empty() && replica_.hasApplied(applying_.front().awaited)) {
    const std::uint64_t index = applying_.front().awaited;
    context_.host.complete(pop(applying_), CK_OK, index);
  }
  for (std::deque<Waiting>* queue : {&applying_, &asking_})
    while (!queue->empty() && context_.due(queue->front().deadline))
      context_.host.complete(pop(*queue), CK_TIMEOUT);
}

void Barriers::refuseAll(const std::string& why) {
  for (std::deque<Waiting>* queue : {&applying_, &asking_})
    for (std::size_t left = queue->size(); left > 0; --left)
      context_.host.fail(pop(*queue), CK_UNAVAILABLE, why);
}

}  // namespace clusterkit::etcd
