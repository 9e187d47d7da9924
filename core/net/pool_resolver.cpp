#include "net/pool_resolver.hpp"

#include <utility>

#include "net/lookup.hpp"

namespace clusterkit::net {
namespace {

// Each costs sockets while the peer is down. Name servers that know more give them in changing order.
constexpr std::size_t kMostAddresses = 16;

PoolResolver::Answer answerFor(const Address& endpoint) {
  PoolResolver::Answer answer;
  try {
    for (const SocketAddress& found : lookUp(endpoint))
      if (answer.addresses.size() < kMostAddresses) answer.addresses.push_back(found);
  } catch (const std::exception& error) {
    answer.problem = error.what();
  }
  return answer;
}

struct Job {
  Address endpoint;
  PoolResolver::Done done;
  std::weak_ptr<bool> alive;
  Host host;
  PoolResolver::Answer answer;
};

}  // namespace

void PoolResolver::resolve(const Address& endpoint, Done done) {
  auto job = std::make_unique<Job>(Job{endpoint, std::move(done), alive_, host_, {}});
  const auto work = [](void* arg) noexcept {
    auto* j = static_cast<Job*>(arg);
    j->answer = answerFor(j->endpoint);
  };
  const auto finish = [](void* arg) noexcept {
    const std::unique_ptr<Job> j(static_cast<Job*>(arg));
    try {
      if (!j->alive.expired()) j->done(j->answer);
    } catch (...) {
      j->host.fatal(currentError());
    }
  };
  if (host_.raw()->offload(host_.raw()->cx, work, finish, job.get()) == CK_OK) {
    job.release();
  } else {
    // The pool is full: the caller asks again in a while.
    host_.post([job = std::shared_ptr<Job>(std::move(job))] {
      job->answer.problem = "no thread is free to look up " + job->endpoint.host;
      if (!job->alive.expired()) job->done(job->answer);
    });
  }
}

}  // namespace clusterkit::net
