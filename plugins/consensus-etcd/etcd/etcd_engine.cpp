#include "etcd/etcd_engine.hpp"

#include <utility>

#include "etcd/certificates.hpp"
#include "etcd/client.hpp"
#include "etcd/messages.hpp"
#include "etcd/monitor.hpp"
#include "etcd/rpc.hpp"
#include "etcd/watch.hpp"

namespace clusterkit::etcd::v3 {
namespace {

// Room for tags and lengths, and for what etcd adds before it measures a request.
constexpr std::uint64_t kFraming = 4096;

Response responseOf(const Result& result) {
  Response response;
  response.outcome = result.outcome;
  response.text = result.line;
  response.noQuorum = result.fault == Fault::NoLeader;
  return response;
}

class EtcdEngine final : public Engine {
 public:
  EtcdEngine(Host host, Settings settings)
      : host_(host),
        settings_(std::move(settings)),
        certificates_(host, settings_.files),
        rpc_(host, settings_, certificates_.pem()),
        client_(host, settings_, rpc_, [this] { watch_.reopen(); }),
        watch_(host, settings_, client_, rpc_),
        monitor_(host, settings_, client_, [this] { refreshCertificates(); }) {}

  // The tools for a data folder make an instance without options, so only a start needs endpoints.
  void start() override {
    requireEndpoints(settings_);
    monitor_.start();
  }

  void stop() override {
    monitor_.stop();
    watch_.stop();
    client_.stop();
    rpc_.stop();
  }

  void read(std::vector<KeyRange> ranges, Callback done) override {
    client_.send({kTxn, readRequest(ranges)},
                 [this, count = ranges.size(), done = std::move(done)](const Result& result) {
                   if (result.fault != Fault::None) return done(responseOf(result));
                   std::optional<TxnResponse> txn = parseTxnResponse(result.bytes);
                   if (!txn || txn->records.size() != count) return done(garbled(result));
                   Response response;
                   response.records = std::move(txn->records);
                   done(std::move(response));
                 });
  }

  void write(Transaction transaction, Callback done) override {
    client_.send({.method = kTxn, .bytes = writeRequest(transaction), .repeatable = false},
                 [this, puts = !transaction.puts.empty(), done = std::move(done)](const Result& result) {
                   if (puts) noteSpace(result);
                   if (result.fault != Fault::None) return done(responseOf(result));
                   const std::optional<TxnResponse> txn = parseTxnResponse(result.bytes);
                   if (!txn) return done(garbled(result));
                   Response response;
                   response.outcome = txn->succeeded ? Outcome::Done : Outcome::ConditionFailed;
                   done(std::move(response));
                 });
  }

  // A grant whose response is lost leaves a lease without keys, which expires. So it may be repeated.
  void grant(std::chrono::seconds ttl, Callback done) override {
    client_.send({kGrant, numberRequest(ttl.count())}, [this, done = std::move(done)](const Result& result) {
      noteSpace(result);
      done(leaseOf(result));
    });
  }

  // This method of etcd is a stream. Here it carries a single request.
  void renew(LeaseId lease, Callback done) override {
    client_.send({kKeepAlive, numberRequest(lease)},
                 [this, done = std::move(done)](const Result& result) { done(leaseOf(result)); });
  }

  void revoke(LeaseId lease, Callback done) override {
    client_.send({.method = kRevoke, .bytes = numberRequest(lease), .repeatable = false},
                 [done = std::move(done)](const Result& result) { done(responseOf(result)); });
  }

  void watch(KeyRange range, Watcher changed) override { watch_.begin(std::move(range), std::move(changed)); }

  // Compacts up to the newest revision, which a transaction without operations returns.
  void reclaim() override {
    if (!settings_.compact || std::exchange(compacting_, true)) return;
    client_.send({kTxn, readRequest({})}, [this](const Result& now) {
      const std::int64_t revision = parseHeader(now.bytes).value_or(Header{}).revision;
      if (now.fault != Fault::None) return compacted(now, revision);
      client_.send({kCompact, numberRequest(revision)},
                   [this, revision](const Result& result) { compacted(result, revision); });
    });
  }

  EngineLimits limits() const override { return {settings_.maxRequest - kFraming}; }

  EngineState state() const override {
    EngineState state = monitor_.state();
    state.problem = client_.endpoints().problem();
    if (state.problem.empty()) state.problem = watch_.problem();
    if (state.problem.empty()) state.problem = compactionProblem_;
    return state;
  }

 private:
  Response garbled(const Result& result) const {
    return responseOf(client_.failure(Fault::Garbled, result.endpoint));
  }

  Response leaseOf(const Result& result) const {
    if (result.fault != Fault::None) return responseOf(result);
    const std::optional<LeaseResponse> lease = parseLeaseResponse(result.bytes);
    if (!lease) return garbled(result);
    if (lease->ttl <= 0) return responseOf(client_.failure(Fault::LeaseGone, result.endpoint));
    Response response;
    response.lease = lease->id;
    response.ttl = std::chrono::seconds(lease->ttl);
    return response;
  }

  void noteSpace(const Result& result) {
    if (result.fault == Fault::None || result.fault == Fault::Full)
      monitor_.setFull(result.fault == Fault::Full);
  }

  void compacted(const Result& result, std::int64_t revision) {
    compacting_ = false;
    compactionProblem_.clear();
    if (result.fault == Fault::None)
      host_.log(CK_LOG_INFO, "etcd_compacted", {{"revision", revision}});
    else if (result.fault == Fault::NoPermission)
      compactionProblem_ = "etcd at " + toString(settings_.endpoints[result.endpoint]) +
                           " lets only root compact: start etcd with --auto-compaction-retention, and remove "
                           "[consensus] compact";
    else if (result.fault != Fault::Compacted)
      host_.log(CK_LOG_WARN, "etcd_compaction_failed", {{"error", result.line}});
  }

  void refreshCertificates() {
    if (!certificates_.refresh()) return;
    rpc_.reconnect(certificates_.pem());
    watch_.reopen();
  }

  Host host_;
  const Settings settings_;
  Certificates certificates_;
  Rpc rpc_;
  Client client_;
  Watch watch_;
  Monitor monitor_;
  bool compacting_ = false;
  std::string compactionProblem_;
};

}  // namespace

std::unique_ptr<Engine> makeEngine(Host host, Settings settings) {
  return std::make_unique<EtcdEngine>(host, std::move(settings));
}

}  // namespace clusterkit::etcd::v3
