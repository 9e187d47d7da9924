#include "upcalls.hpp"

#include <utility>

namespace clusterkit::tls_transport {

Upcalls::Upcalls(Host host)
    : host_(host),
      table_(host.iface<ck_transport_host_1>(CK_TRANSPORT_HOST)),
      soon_(host, [this] { deliver(); }) {
  if (table_ == nullptr) throw Error(CK_UNSUPPORTED, "the host has no " CK_TRANSPORT_HOST);
}

void Upcalls::add(Upcall upcall) {
  if (!std::holds_alternative<Received>(upcall) && !soon_.running()) soon_.startAt(host_.now());
  waiting_.push_back(std::move(upcall));
}

void Upcalls::deliver() {
  soon_.cancel();
  waiting_.swap(delivered_);
  for (Upcall& upcall : delivered_) std::visit([this](auto& what) { callHost(what); }, upcall);
  delivered_.clear();
}

void Upcalls::callHost(Received& received) const {
  ck_buf message = received.message.release();
  table_->recv(host_.raw()->cx, received.from, received.lane, &message);
}

void Upcalls::callHost(const PeerChanged& change) const {
  if (!change.why) return table_->peer(host_.raw()->cx, change.member, change.up ? 1 : 0, nullptr);
  const ck_error why = makeError(change.why->status(), change.why->what(), change.why->osErrno());
  table_->peer(host_.raw()->cx, change.member, 0, &why);
}

void Upcalls::callHost(const Writable& writable) const {
  table_->writable(host_.raw()->cx, writable.member, writable.lane);
}

}  // namespace clusterkit::tls_transport
