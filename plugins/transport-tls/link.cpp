#include "link.hpp"

#include <algorithm>
#include <utility>

#include "net/endpoint.hpp"
#include "net/named_key.hpp"

namespace clusterkit::tls_transport {
namespace {

// An on-demand link closes after this long without a message.
constexpr std::uint64_t kIdleTime = 10 * kSecond;

}  // namespace

Link::Link(Wiring& wiring, std::uint64_t member)
    : wiring_(wiring),
      member_(member),
      counters_(wiring.statistics.add(member)),
      lanes_{Lane{{wiring.settings.queueBytes[CK_LANE_CONTROL], counters_}},
             Lane{{wiring.settings.queueBytes[CK_LANE_LOG], counters_}},
             Lane{{wiring.settings.queueBytes[CK_LANE_BULK], counters_}}} {}

Link::~Link() { counters_.up = false; }

void Link::declare(const ck_peer& peer) {
  const std::string endpoint = peer.endpoint != nullptr ? peer.endpoint : "";
  const std::string name = net::nameInKey(view(peer.public_key)).value_or("");
  onDemand_ = (peer.flags & CK_PEER_ON_DEMAND) != 0;
  if (endpoint != endpoint_ || name != name_) {
    endpoint_ = endpoint;
    name_ = name;
    close(Error(CK_UNAVAILABLE, "it has another address or certificate now"));
    aim(endpoint);
  }
  if (dialer_ && !isUp() && !dialer_->active() && isWanted(wiring_.host.now())) dialer_->start();
}

void Link::aim(const std::string& endpoint) try {
  dialer_.reset();
  if (name_.empty())
    throw Error(CK_DENIED,
                "no certificate of it is known: it runs or last ran with another transport than 'tls'");
  Address address = net::parseEndpoint(endpoint, "");
  if (address.port == 0) throw Error(CK_INVALID, "'" + endpoint + "' has no port to connect to");
  dialer_.emplace(
      wiring_, std::move(address), Addressee{member_, name_},
      Dialer::Outcomes{[this](std::unique_ptr<Outbound> control) { connected(std::move(control)); },
                       [this](const Error& why) { reportRefusal(why); }});
} catch (const Error& why) {
  reportRefusal(why);
}

void Link::abandon() {
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) {
    lanes_[lane].outbox.dropAll();
    reportWritable(lane);
  }
}

bool Link::isWanted(std::uint64_t now) const {
  const auto isBusy = [](const Lane& lane) {
    return !lane.outbox.empty() || (lane.outbound && !lane.outbound->connection().drained());
  };
  return !onDemand_ || now < wantedUntil_ || std::any_of(lanes_.begin(), lanes_.end(), isBusy);
}

bool Link::send(const ck_message& message, std::size_t bytes, std::uint64_t now) {
  if (message.expires_at != 0 && now >= message.expires_at) {
    ++counters_.dropped;
    return true;
  }
  wantedUntil_ = now + kIdleTime;
  if (dialer_ && !isUp() && !dialer_->active()) dialer_->start();
  return lanes_[message.lane].outbox.add(message, bytes);
}

template <class Step>
void Link::whileUp(Step step) {
  if (!isUp()) return;
  try {
    step();
  } catch (const Error& why) {
    close(why);
    if (dialer_) dialer_->startAfterPause();
  }
}

void Link::flush() {
  whileUp([this] {
    for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane)
      if (!lanes_[lane].outbox.empty()) write(lane);
  });
}

void Link::write(std::uint32_t lane) {
  auto& [outbox, outbound] = lanes_[lane];
  if (outbound == nullptr) {
    const net::SocketAddress& address = lanes_[CK_LANE_CONTROL].outbound->address();
    return attach(lane, std::make_unique<Outbound>(wiring_, address, Addressee{member_, name_}, lane));
  }
  Connection& connection = outbound->connection();
  if (!outbound->welcomed()) return connection.flush();
  if (connection.drained()) connection.stage(outbox.takeBatch(wiring_.host.now()));
  reportWritable(lane);
  connection.flush(!outbox.empty());
}

void Link::attach(std::uint32_t lane, std::unique_ptr<Outbound> outbound) {
  outbound->connection().onReady([this, lane] {
    whileUp([this, lane] {
      lanes_[lane].outbound->receive();
      write(lane);
    });
  });
  lanes_[lane].outbound = std::move(outbound);
}

void Link::connected(std::unique_ptr<Outbound> control) {
  attach(CK_LANE_CONTROL, std::move(control));
  counters_.up = true;
  ++counters_.connects;
  reportedRefusal_.clear();
  wiring_.upcalls.add(Upcalls::PeerChanged{member_, true});
  flush();
}

void Link::beat() {
  const std::uint64_t now = wiring_.host.now();
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) {
    lanes_[lane].outbox.dropExpired(now);
    reportWritable(lane);
  }
  if (!isWanted(now)) {
    if (dialer_) dialer_->stop();
    return close(std::nullopt);
  }
  whileUp([this] {
    for (const Lane& lane : lanes_)
      if (lane.outbound && lane.outbound->overdue())
        throw Error(CK_UNAVAILABLE, "it takes no further connection");
    lanes_[CK_LANE_CONTROL].outbound->beat();
    write(CK_LANE_CONTROL);
  });
}

void Link::checkTrust(unsigned& checksLeft) {
  whileUp([&] {
    for (const Lane& lane : lanes_)
      if (lane.outbound) lane.outbound->connection().checkTrust(checksLeft);
  });
}

// A peer that has restarted resets the old connection as soon as something arrives there.
void Link::hurry() {
  if (dialer_) dialer_->hurry();
  whileUp([this] {
    Connection& control = lanes_[CK_LANE_CONTROL].outbound->connection();
    if (control.drained()) control.stage(frameOf(FrameKind::Ping));
    write(CK_LANE_CONTROL);
  });
}

void Link::close(const std::optional<Error>& why) {
  if (!isUp()) return;
  for (Lane& lane : lanes_) lane.outbound.reset();
  counters_.up = false;
  wiring_.upcalls.add(Upcalls::PeerChanged{member_, false, why});
}

void Link::reportRefusal(const Error& why) {
  if (std::exchange(reportedRefusal_, why.what()) != why.what())
    wiring_.upcalls.add(Upcalls::PeerChanged{member_, false, why});
}

void Link::reportWritable(std::uint32_t lane) {
  if (lanes_[lane].outbox.takeRefilled()) wiring_.upcalls.add(Upcalls::Writable{member_, lane});
}

}  // namespace clusterkit::tls_transport
