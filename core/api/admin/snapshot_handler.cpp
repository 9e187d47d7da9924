// GET /v1/snapshot: the whole replicated state as a file, for `clusterkit snapshot restore`.
#include <array>
#include <atomic>
#include <charconv>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "cluster/codec/snapshot.hpp"
#include "http/common/query.hpp"
#include "http/server/response_memory.hpp"

namespace clusterkit::http {
namespace {

// One that is read more slowly than this is ended; the state it keeps costs memory.
constexpr std::chrono::minutes kLongest{10};
// So a backup needs nothing of http.max_response_memory, and no other client can make it fail.
constexpr std::size_t kLongestPiece = kLargeResponse - 1024;

// Ends a copy's share of kMostSnapshots.
class Place {
 public:
  explicit Place(std::shared_ptr<std::atomic<int>> taken) : taken_(std::move(taken)) {
    if (taken_->fetch_add(1) < kMostSnapshots) return;
    taken_->fetch_sub(1);
    throw RequestError(ErrorCode::unavailable,
                       std::to_string(kMostSnapshots) + " snapshots are being read from this node already",
                       Applied::no);
  }
  ~Place() { taken_->fetch_sub(1); }
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;

 private:
  std::shared_ptr<std::atomic<int>> taken_;
};

// The pieces of the state, each a chunk (RFC 9112, section 7.1), so that a client knows a copy that was cut
// short from a whole one. A client of HTTP/1.0 gets the pieces alone.
class SnapshotStream : public StreamSource {
 public:
  SnapshotStream(const ClusterState& state, std::unique_ptr<Place> place, bool chunked)
      : place_(std::move(place)), writer_(state), chunked_(chunked) {}

  Next take(OutputQueue& out) override {
    if (std::chrono::steady_clock::now() > until_) return Next::End;
    if (rest_.empty()) rest_ = written_ = writer_.next(kStreamPiece);
    const std::string_view piece = rest_.substr(0, kLongestPiece);
    rest_.remove_prefix(piece.size());
    if (chunked_) {
      std::array<char, 16> size{};
      const char* end = std::to_chars(size.data(), size.data() + size.size(), piece.size(), 16).ptr;
      out.write(std::string_view(size.data(), static_cast<std::size_t>(end - size.data())));
      out.write("\r\n");
    }
    out.write(piece);
    if (chunked_) out.write("\r\n");
    return piece.empty() ? Next::End : Next::More;
  }
  void beat(OutputQueue&) override {}    // there is always more to send
  void finish(OutputQueue&) override {}  // cut short, which the client sees

 private:
  const std::unique_ptr<Place> place_;
  SnapshotWriter writer_;
  std::string written_;
  std::string_view rest_;  // of it
  const bool chunked_;
  const MonotonicTime until_ = std::chrono::steady_clock::now() + kLongest;
};

class SnapshotHandler {
 public:
  explicit SnapshotHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void save(Call& call) const;

  const Cluster& api_;
  std::shared_ptr<std::atomic<int>> underWay_ = std::make_shared<std::atomic<int>>(0);
};

void SnapshotHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/snapshot", RequiredAccess::read(AccessArea::Snapshots), 0,
              [this](Call& call) { save(call); }});
}

void SnapshotHandler::save(Call& call) const {
  const Query query(call.request.query, {"consistency"});
  const bool linearizable = query.choice("consistency", {"linearizable", "local"}) == 0;
  requireCluster(*api_.reader.state());
  const auto begin = [this, chunked = call.request.http11](Responder& responder, LogIndex) {
    const auto state = api_.reader.state();
    Response head;
    head.contentType = kOctets;
    if (chunked) head.with("Transfer-Encoding", "chunked");
    head.position = positionOf(*state);
    responder.stream(std::move(head),
                     std::make_unique<SnapshotStream>(*state, std::make_unique<Place>(underWay_), chunked));
  };
  if (linearizable)
    return api_.proposer.readBarrier(clusterDeadline(), withAnswer<LogIndex>(call.responder, begin));
  begin(call.responder, {});
}

}  // namespace

void addSnapshotRoutes(Router& router, const Backends& backends) {
  router.mount<SnapshotHandler>(backends.cluster);
}

}  // namespace clusterkit::http
