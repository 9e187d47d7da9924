#include "etcd/client.hpp"

#include <utility>

namespace clusterkit::etcd::v3 {
namespace {

// Checking a password costs etcd much CPU time, so a refused login is not retried for this many nanoseconds.
constexpr std::uint64_t kRefusalStands = 2'000'000'000;
constexpr int kLoginsOfOneCall = 2;

}  // namespace

struct Client::Call {
  Request request;
  Done done;
  std::size_t failures = 0;
  int logins = 0;
  Result worst = {};
  // These describe the current attempt.
  std::size_t endpoint = 0;
  std::uint64_t login = 0;
  Header before = {};

  bool is(std::string_view method) const { return method == request.method; }
  bool isLogin() const { return is(kAuthenticate); }
};

Client::Client(Host host, const Settings& settings, Rpc& rpc, std::function<void()> moved)
    : host_(host),
      settings_(settings),
      rpc_(rpc),
      moved_(std::move(moved)),
      endpoints_(settings),
      loggedIn_(settings.user.empty()),
      release_(host, [this] { releaseWaiting(); }) {}

void Client::send(Request request, Done done) {
  if (!stopped_) attempt(std::make_shared<Call>(Call{std::move(request), std::move(done)}));
}

void Client::stop() {
  stopped_ = true;
  release_.cancel();
  waiting_.clear();
}

Result Client::failure(Fault fault, std::size_t endpoint, std::string_view detail) const {
  return {fault, outcomeOf(fault), endpoint, lineOf(fault, settings_, endpoint, detail)};
}

void Client::attempt(const Shared& call) {
  if (!loggedIn_ && !call->isLogin()) {
    waiting_.push_back(call);
    if (waiting_.size() == 1) logIn();
    return;
  }
  const Request& request = call->request;
  call->endpoint = request.only.value_or(endpoints_.current());
  call->login = logins_;
  call->before = newest_;
  // Probes and the second round get the longer timeout. A large request gets one more timeout per 512 KiB.
  const bool waitsLonger = request.only || call->failures >= settings_.endpoints.size();
  const auto timeouts = static_cast<int>((waitsLonger ? 3 : 1) + (request.bytes.size() >> 19));
  rpc_.call({call->endpoint, request.method, request.bytes, token_, call->is(kKeepAlive)},
            settings_.timeout * timeouts, [this, call](RpcReply reply) { replied(call, std::move(reply)); });
}

void Client::replied(const Shared& call, RpcReply reply) {
  const std::size_t endpoint = call->endpoint;
  Fault fault = faultOf(reply);
  std::optional<Header> header = fault == Fault::None ? parseHeader(reply.bytes) : std::nullopt;
  // etcd's gRPC proxy lists the members itself, without a header.
  if (fault == Fault::None && !header && call->is(kMemberList)) header.emplace();
  if (fault == Fault::None && !header) fault = Fault::Garbled;
  // The second round accepts a stale response: if no endpoint has a newer one, etcd was restored from a
  // backup.
  const bool mayDoubt =
      call->request.repeatable && !call->request.only && call->failures < settings_.endpoints.size();
  if (header && mayDoubt && isStale(*header, call->before)) fault = Fault::Stale;
  if (isOfEndpoint(fault)) return failOver(call, failure(fault, endpoint, reply.message));

  endpoints_.responded(endpoint, header ? header->cluster : 0);
  if (fault == Fault::None && header) {
    if (call->request.repeatable && !call->request.only) servedBy(endpoint, *header, call->before);
    return call->done({.endpoint = endpoint, .bytes = std::move(reply.bytes)});
  }
  const bool wantsLogin = fault == Fault::TokenExpired || fault == Fault::LoginNeeded;
  if (!wantsLogin || settings_.user.empty() || call->isLogin() || ++call->logins > kLoginsOfOneCall)
    return call->done(failure(fault, endpoint));
  if (call->login == logins_) {  // Otherwise another call has logged in meanwhile.
    loggedIn_ = false;
    token_.clear();
  }
  attempt(call);
}

void Client::failOver(const Shared& call, Result result) {
  if (result.endpoint == serving_) whyLeft_ = result.line;
  endpoints_.failed(result.endpoint, result.line);
  if (rpc_.redial(result.endpoint) && result.endpoint == serving_) redialed_ = true;
  if (call->request.only || (!call->request.repeatable && result.outcome == Outcome::Unknown))
    return call->done(std::move(result));
  if (result.fault >= call->worst.fault) call->worst = std::move(result);
  const std::size_t count = settings_.endpoints.size();
  if (++call->failures < 2 * count) return attempt(call);
  if (count > 1) call->worst.line += ". No other endpoint serves either";
  call->done(std::move(call->worst));
}

void Client::servedBy(std::size_t endpoint, const Header& header, const Header& before) {
  if (isStale(header, before) || header.cluster != newest_.cluster || header.term > newest_.term)
    newest_ = header;
  if (endpoint != endpoints_.current()) return;
  if (!std::exchange(redialed_, false) && endpoint == serving_) return;
  host_.log(CK_LOG_INFO, "etcd_endpoint_chosen",
            {{"endpoint", toString(settings_.endpoints[endpoint])}, {"reason", whyLeft_}});
  if (std::exchange(serving_, endpoint)) moved_();
}

void Client::logIn() {
  if (host_.now() < nextLogin_) return release_.startAt(host_.now());
  send({kAuthenticate, loginRequest(settings_.user, settings_.password)},
       [this](Result result) { loginEnded(std::move(result)); });
}

void Client::loginEnded(Result result) {
  if (result.fault == Fault::None) {
    token_ = parseToken(result.bytes).value_or("");
    if (token_.empty()) result = failure(Fault::Garbled, result.endpoint);
  }
  // Continue without a login, as etcd's own clients do. Nodes can then get their password before
  // authentication is enabled.
  if (result.fault == Fault::LoginOff) host_.log(CK_LOG_WARN, "etcd_login_unused", {{"reason", result.line}});
  loggedIn_ = result.fault == Fault::None || result.fault == Fault::LoginOff;
  if (loggedIn_) {
    ++logins_;
    loginFailure_.reset();
  } else {
    if (result.fault == Fault::WrongPassword) nextLogin_ = host_.now() + kRefusalStands;
    if (result.outcome == Outcome::Unknown)
      result.outcome = Outcome::NotDone;  // The waiting requests were not sent.
    loginFailure_ = std::move(result);
  }
  releaseWaiting();
}

void Client::releaseWaiting() {
  const std::optional<Result> failed = loginFailure_;
  for (const Shared& call : std::exchange(waiting_, {})) {
    if (stopped_) return;
    failed ? call->done(*failed) : attempt(call);
  }
}

}  // namespace clusterkit::etcd::v3
