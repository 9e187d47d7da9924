// How the consensus port starts and stops its plugin.
#include <utility>

#include "host/instance/plugin_call.hpp"
#include "host/ports/consensus_meters.hpp"
#include "host/ports/consensus_plugin.hpp"
#include "host/ports/consensus_port.hpp"

namespace clusterkit {

void ConsensusPort::start(const ClusterBoot& boot, const StoreImage& image) {
  boot_ = boot;
  shift_ = LogShift::of(image.snapshot);
  awaitedFounder_ = {};
  if (shift_) plugin_->shiftedStore_ = std::make_unique<ShiftedStore>(store_, parts_, shift_);
  if (shift_.isBase(image.snapshot))
    startFromBase(image);
  else
    startPlugin(shift_.toPlugin(image));
}

// The plugin does not see the base snapshot, so the port asks the listener to restore it.
void ConsensusPort::startFromBase(const StoreImage& image) {
  const StoreImage own = shift_.toPlugin(image);
  // A founder that has lost entries must not bootstrap a second log. An engine already has the trial log.
  const bool bootstraps = shift_.founder == boot_.local.member && !own.repairing() && engine_ == nullptr;
  boot_.kind = own.last ? BootKind::Restart : bootstraps ? BootKind::New : BootKind::Join;
  if (boot_.rehearsal) return startPlugin(own);
  if (boot_.kind == BootKind::Join && shift_.founder != boot_.local.member) awaitedFounder_ = shift_.founder;
  phase_ = Phase::AwaitsBase;
  listener_.restore(image.snapshot, lifetime_.guard([this, own](const CallOutcome& outcome) {
    if (phase_ != Phase::AwaitsBase || !outcome.ok()) return;  // The listener has reported the failure.
    try {
      startPlugin(own);
    } catch (const PluginError& error) {
      if (onFatal_) onFatal_({Status::Internal, error.what()});
    }
  }));
}

void ConsensusPort::introduceFounder(const Peer& founder) {
  const ck_member member{sizeof(ck_member), CK_MEMBER_VOTER, toAbi(founder)};
  members(&member, 1, 0);
}

void ConsensusPort::startPlugin(const StoreImage& image) {
  if (shift_) transport_.attach(*this, host_->name());  // This repeats the reports of peers that are up.
  const ck_store_image abiImage = image.abi();
  ck_cluster_boot abi{};
  abi.size = sizeof abi;
  abi.kind = static_cast<std::uint32_t>(boot_.kind);
  abi.cluster = boot_.cluster.value;
  abi.local = toAbi(boot_.local);
  abi.image_in = &abiImage;
  ck_error error = makeError(CK_OK, "");
  ck_status status = CK_OK;
  phase_ = Phase::Running;  // upcalls may come inside start
  {
    PluginCall call(meters_->start);
    status = table_->start(self_, &abi, &error);
  }
  if (status == CK_OK) return;
  phase_ = Phase::StartFailed;
  parts_.tokens.cancelAll(host_->name());
  throw PluginError(host_->name(), "start", toStatus(status), textOf(error));
}

void ConsensusPort::stop(CallHandler done) {
  if (phase_ == Phase::AwaitsBase || phase_ == Phase::StartFailed) {
    phase_ = Phase::Stopped;
    return parts_.tokens.answerLater(std::move(done), {});
  }
  phase_ = Phase::Stopping;
  const ck_token token = parts_.tokens.issue({&host_->name(), Status::Unavailable},
                                             [this, done = std::move(done)](CallOutcome outcome) mutable {
                                               if (outcome.ok()) phase_ = Phase::Stopped;
                                               parts_.tokens.cancelAll(host_->name());
                                               done(std::move(outcome));
                                             });
  if (token == 0) return;
  PluginCall call(meters_->stop);
  table_->stop(self_, token);
}

}  // namespace clusterkit
