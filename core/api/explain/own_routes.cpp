#include "api/explain/own_routes.hpp"

#include <poll.h>

#include <chrono>
#include <optional>

#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

constexpr std::chrono::milliseconds kOwnTimeout{400};
constexpr std::chrono::milliseconds kOwnMapTimeout{5000};  // The largest map has about 8 MB.
// A plan costs the leader up to 0.1 s of CPU time, so its response is cached.
constexpr std::string_view kPlanTarget = "/v1/rebalance?dry_run=true";
constexpr std::chrono::seconds kPlanIsGoodFor{5};
constexpr std::size_t kWorthKeeping = 16 * 1024, kMaxBodiesKept = 3;

// Takes the place of an HTTP loop for one request.
class OwnExchange {
 public:
  OwnExchange() = default;
  ~OwnExchange() { mailbox_->close(); }
  OwnExchange(const OwnExchange&) = delete;
  OwnExchange& operator=(const OwnExchange&) = delete;

  void run(const std::function<void(Responder&)>& work) {
    Responder responder(mailbox_, {}, Method::get);
    try {
      work(responder);
    } catch (const RequestError& refused) {
      responder.fail(refused.error());
    }
  }

  // Throws ExchangeError.
  Response await(const WaitLimits& limits) {
    for (;;) {
      woken_.lower();
      for (Delivery& delivery : mailbox_->takeRemote()) {
        if (auto* whole = std::get_if<WholeAnswer>(&delivery.what)) return std::move(whole->response);
        if (const auto* resumption = std::get_if<Resumption>(&delivery.what)) run(resumption->work);
        // A poll responds at once, without waiting for a change.
        if (const auto* begin = std::get_if<PollBegin>(&delivery.what))
          run([begin](Responder& next) { next.respond(begin->poll->giveUp()); });
      }
      limits.await(woken_.descriptor(), POLLIN);
    }
  }

 private:
  WakeFlag woken_;
  const std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>(woken_.descriptor());
};

}  // namespace

ClientAnswer OwnRoutes::get(const std::string& target) {
  if (target != kPlanTarget) return handle(target);
  const LogIndex topology = cluster_.reader.state()->topologyIndex;
  const MonotonicTime now = std::chrono::steady_clock::now();
  if (plan_.topology != topology || now >= plan_.until)
    plan_ = {topology, now + kPlanIsGoodFor, handle(target)};
  return plan_.answer;
}

ClientAnswer OwnRoutes::handle(const std::string& target) {
  const WaitLimits limits{WaitLimits::Clock::now() + (target == "/partitions" ? kOwnMapTimeout : kOwnTimeout),
                          "no response in time", abort_.get()};
  limits.check();
  Request request;
  request.method = Method::get;
  const std::size_t mark = target.find('?');
  request.path = target.substr(0, mark);
  if (mark != std::string::npos) request.query = target.substr(mark + 1);
  OwnExchange exchange;
  exchange.run([&](Responder& responder) { routes_->handle(request, responder); });
  Response response;
  try {
    response = exchange.await(limits);
  } catch (const ExchangeError& error) {
    if (error.cause() != ExchangeError::Cause::TimedOut) throw;
    response = errorResponse({ErrorCode::timeout, error.what(), Applied::notApplicable});
  }
  return {response.status, {}, std::string(response.body.view())};
}

JsonBody OwnRoutes::parse(const std::string& body) {
  if (body.size() < kWorthKeeping) return Source::parse(body);
  if (const auto known = parsed_.find(body); known != parsed_.end()) return known->second;
  if (parsed_.size() >= kMaxBodiesKept) parsed_.clear();
  return parsed_.emplace(body, Source::parse(body)).first->second;
}

}  // namespace clusterkit::http
