#include "etcd/faults.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::etcd::v3 {
namespace {

bool mentions(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

// etcd's own client tells errors apart by their texts, too: the codes differ between versions.
constexpr std::pair<std::string_view, Fault> kErrorTexts[] = {
    {"etcdserver: no leader", Fault::NoLeader},
    {"etcdserver: too many requests", Fault::Busy},
    {"etcdserver: rpc not supported for learner", Fault::Learner},
    {"etcdserver: invalid auth token", Fault::TokenExpired},
    {"etcdserver: revision of auth store is old", Fault::TokenExpired},
    {"auth: revision in header is old", Fault::TokenExpired},
    {"etcdserver: user name is empty", Fault::LoginNeeded},
    {"etcdserver: authentication is not enabled", Fault::LoginOff},
    {"etcdserver: authentication failed", Fault::WrongPassword},
    {"auth: authentication failed", Fault::WrongPassword},
    {"etcdserver: permission denied", Fault::NoPermission},
    {"etcdserver: mvcc: database space exceeded", Fault::Full},
    {"etcdserver: request is too large", Fault::TooLarge},
    {"grpc: received message larger than max", Fault::TooLarge},
    {"etcdserver: requested lease not found", Fault::LeaseGone},
    {"etcdserver: mvcc: required revision has been compacted", Fault::Compacted},
};

// gRPC uses these texts when it has no connection for a call. With any other text the call may have been
// sent.
bool wasNotSent(const RpcReply& reply) {
  return reply.code == RpcCode::Unavailable &&
         (reply.message.starts_with("failed to connect to all addresses") ||
          reply.message.starts_with("DNS resolution failed"));
}

// The cause is at the end of gRPC's text, as in "failed to connect to all addresses; last error: …:
// Connection refused".
std::string parseCause(std::string_view detail) {
  constexpr std::size_t kMaxLength = 100;
  if (detail.starts_with("DNS resolution failed")) return "the name is not found";
  if (mentions(detail, "handshaker shutdown")) return "no connection in time";
  if (detail.starts_with("failed to connect") && mentions(detail, ": "))
    detail.remove_prefix(detail.rfind(": ") + 2);
  std::string cause(detail.substr(0, kMaxLength));
  std::ranges::replace_if(
      cause, [](char c) { return c < ' ' || c > '~'; }, '?');
  return cause;
}

// A server that closes the connection gives no reason, so the message suggests TLS as a possible cause.
std::string hintOfTls(const Settings& settings, std::string_view cause) {
  for (const std::string_view plain :
       {"refused", "not found", "in time", "timed out", "unreachable", "No route"})
    if (mentions(cause, plain)) return {};
  return settings.secure ? "; etcd may also have no TLS, or refuse this node's tls_certificate"
                         : "; etcd may also want TLS (https://)";
}

std::string problemOfEndpoint(Fault fault, const Settings& settings, const std::string& cause) {
  switch (fault) {
    case Fault::Stale: return "is behind the other endpoints, or of another etcd: check that member";
    case Fault::Garbled: return "sends a response that cannot be read: check [consensus] endpoints";
    case Fault::Learner: return "is a learner: promote it, or take it out of [consensus] endpoints";
    case Fault::NoConnection:
      return "is not reachable (" + cause + "): start etcd, or check the network and [consensus] endpoints" +
             hintOfTls(settings, cause);
    case Fault::Broken: return "has dropped a request (" + cause + "): check that member and the network";
    case Fault::Silent:
      return "does not respond in time: check that member, its disk and the network, or raise [consensus] "
             "timeout";
    case Fault::Busy: return "has too many requests: lower its load, or give it faster disks";
    case Fault::NotEtcd: return "does not serve the v3 API: name a client address of etcd 3.4 or newer";
    case Fault::Handshake:
      return "fails the TLS handshake (" + cause +
             "): check [consensus] tls_authorities and tls_certificate, and that etcd's certificate names "
             "this host or tls_server_name";
    case Fault::NoLeader: return "has no leader: bring back a majority of etcd's members";
    default: return "fails a request (" + cause + "): see etcd's log";
  }
}

std::string refusalOfRequest(Fault fault, const Settings& settings) {
  const std::string user =
      settings.user.empty() ? "this node" : "the user '" + settings.user.substr(0, 64) + "'";
  switch (fault) {
    case Fault::TokenExpired: return "refuses a new token: give all its members the same --auth-token";
    case Fault::LoginNeeded: return "wants a login: set [consensus] user and password";
    case Fault::LoginOff:
      return "has no authentication: run 'etcdctl auth enable', or remove [consensus] user";
    case Fault::WrongPassword:
      return "refuses the password of " + user + ": correct [consensus] user and password";
    case Fault::NoPermission:
      return "denies " + user +
             " the permission: grant its role readwrite on the keys below [consensus] prefix";
    case Fault::Full:
      return "has reached its quota: run 'etcdctl compact', 'etcdctl defrag' and 'etcdctl alarm disarm', and "
             "start etcd with --auto-compaction-retention";
    case Fault::TooLarge:
      return "refuses a request as too large: lower [consensus] max_request to etcd's --max-request-bytes";
    case Fault::LeaseGone:
      return "has let this node's lease expire: if that happens often, raise [consensus] lease";
    default: return "has compacted that revision already";
  }
}

}  // namespace

Fault faultOf(const RpcReply& reply) {
  if (reply.code == RpcCode::Ok) return Fault::None;
  if (wasNotSent(reply)) {
    // "tcp handshaker shutdown" and "Handshake timed out" must not match: they mean that connecting took too
    // long.
    const bool ofTls =
        mentions(reply.message, "andshake failed") || mentions(reply.message, "peer certificate");
    return ofTls ? Fault::Handshake : Fault::NoConnection;
  }
  for (const auto& [text, fault] : kErrorTexts)
    if (mentions(reply.message, text)) return fault;
  switch (reply.code) {
    case RpcCode::DeadlineExceeded: return Fault::Silent;
    case RpcCode::Unavailable: return Fault::Broken;
    case RpcCode::Unimplemented: return Fault::NotEtcd;
    default: return Fault::Other;
  }
}

Outcome outcomeOf(Fault fault) {
  switch (fault) {
    case Fault::None: return Outcome::Done;
    case Fault::Stale:
    case Fault::Other:
    case Fault::Garbled:
    case Fault::Broken:
    case Fault::Silent: return Outcome::Unknown;
    case Fault::Learner:
    case Fault::NoConnection:
    case Fault::Busy:
    case Fault::NotEtcd:
    case Fault::NoLeader:
    case Fault::Compacted: return Outcome::NotDone;
    case Fault::TooLarge:  // A retry would be refused again, and block the writes behind it.
    case Fault::Handshake:
    case Fault::TokenExpired:
    case Fault::LoginNeeded:
    case Fault::LoginOff:
    case Fault::WrongPassword:
    case Fault::NoPermission: return Outcome::Denied;
    case Fault::Full: return Outcome::Full;
    case Fault::LeaseGone: return Outcome::LeaseGone;
  }
  return Outcome::Unknown;
}

std::string lineOf(Fault fault, const Settings& settings, std::size_t endpoint, std::string_view detail) {
  return "etcd at " + toString(settings.endpoints[endpoint]) + " " +
         (isOfEndpoint(fault) ? problemOfEndpoint(fault, settings, parseCause(detail))
                              : refusalOfRequest(fault, settings));
}

}  // namespace clusterkit::etcd::v3
