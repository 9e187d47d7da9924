#include "isolation/program/trial_plugins.hpp"

#include <clusterkit/log_shape.hpp>
#include <clusterkit/store.hpp>
#include <clusterkit/transport.hpp>
#include <map>
#include <memory>
#include <span>
#include <string>

#include "host/ports/consensus_plugin.hpp"

namespace clusterkit {
namespace {

class TrialStore final : public Store {
 public:
  explicit TrialStore(const Setup& setup) : host_(setup.host) {}

  void open(ck_token token) override {
    auto image = std::make_unique<ck_store_image>();
    image->size = sizeof *image;
    image->snapshot.size = sizeof image->snapshot;
    ck_store_image* first = image.get();
    host_.complete(token, CK_OK, 0, 0, Buffer::ofStruct(std::move(image), first));
  }

  ck_status submit(const ck_store_batch& batch, std::uint64_t seq) override {
    if (shape_.refusal(batch) != nullptr) return CK_INVALID;
    shape_.apply(batch);
    for (const ck_log_entry& entry : std::span(batch.entries, batch.entry_count))
      entries_[entry.index] = {entry, std::string(view(entry.data))};
    for (const ck_named_value& named : std::span(batch.meta, batch.meta_count)) {
      values_.erase(named.name);
      if (named.value.data != nullptr) values_.emplace(named.name, view(named.value));
    }
    host_.post([host = host_, seq] {
      host.iface<ck_store_host_1>(CK_STORE_HOST)->durable(host.raw()->cx, seq, nullptr);
    });
    return CK_OK;
  }

  // One entry is a complete response to any range.
  void read(std::uint64_t lo, std::uint64_t, std::uint64_t, ck_token token) override {
    if (!shape_.termAt(lo)) return notFound(token);
    auto copy = std::make_unique<Entry>(entries_.at(lo));
    copy->head.data = span(copy->bytes);
    ck_log_entry* first = &copy->head;
    host_.complete(token, CK_OK, 1, 0, Buffer::ofStruct(std::move(copy), first));
  }

  ck_status termAt(std::uint64_t index, std::uint64_t& term) override {
    const auto found = shape_.termAt(index);
    term = found.value_or(0);
    return found ? CK_OK : CK_NOT_FOUND;
  }

  void metaGet(const char* name, ck_token token) override {
    const auto found = values_.find(name);
    if (found == values_.end()) return notFound(token);
    host_.complete(token, CK_OK, found->second.size(), 0, Buffer::of(found->second));
  }

  ck_status snapCreate(const ck_snap_meta&, std::uint64_t&) override { return CK_UNSUPPORTED; }
  void snapWrite(std::uint64_t, std::uint64_t, Buffer, ck_token token) override { refuseHandle(token); }
  void snapCommit(std::uint64_t, ck_token token) override { refuseHandle(token); }
  void snapAbort(std::uint64_t) override {}
  void snapOpen(ck_token token) override { notFound(token); }
  void snapRead(std::uint64_t, std::uint64_t, std::uint64_t, ck_token token) override { refuseHandle(token); }
  void snapClose(std::uint64_t) override {}
  void stop(ck_token token) override {
    // The completion follows every `durable` that is still queued.
    host_.post([host = host_, token] { host.complete(token, CK_OK); });
  }

 private:
  struct Entry {
    ck_log_entry head;
    std::string bytes;
  };
  void notFound(ck_token token) const { host_.fail(token, CK_NOT_FOUND, "the store does not have that"); }
  void refuseHandle(ck_token token) const { host_.fail(token, CK_STALE, "the handle is unknown"); }

  Host host_;
  LogShape shape_;
  std::map<std::uint64_t, Entry> entries_;
  std::map<std::string, std::string> values_;
};

class TrialTransport final : public Transport {
 public:
  explicit TrialTransport(const Setup& setup)
      : host_(setup.host), maxMessage_(setup.config.size("max_message")) {}

  Local start(std::uint64_t) override { return {kTrialEndpoint, ""}; }
  ck_status setPeers(const ck_peer*, std::uint64_t) override { return CK_OK; }
  ck_status send(const ck_message*, std::uint64_t count, std::uint64_t& accepted) override {
    accepted = count;
    return CK_OK;
  }
  ck_status stats(std::uint64_t, ck_peer_stats&) override { return CK_NOT_FOUND; }
  std::uint64_t maxMessage() const override { return maxMessage_; }
  void stop(ck_token token) override { host_.complete(token, CK_OK); }

 private:
  Host host_;
  const std::uint64_t maxMessage_;
};

constexpr ck_component kTrialStore =
    sdk::component<TrialStore, sdk::StoreTraits<TrialStore>::iface>(CK_STORE_KIND, "trial", "", "1", 0);
constexpr ck_component kTrialTransport =
    sdk::component<TrialTransport, sdk::TransportTraits<TrialTransport>::iface>(CK_TRANSPORT_KIND, "trial",
                                                                                "", "1", 0);

}  // namespace

// The two plugins read no option but max_message.
TrialPlugins::TrialPlugins(std::uint64_t maxMessage) : maxMessage_(maxMessage) {
  config_.size = sizeof config_;
  config_.cx = &maxMessage_;
  config_.instance = config_.data_dir = "";
  config_.num = [](void* cx, const char*) noexcept {
    return static_cast<std::int64_t>(*static_cast<const std::uint64_t*>(cx));
  };
}

StackChoices TrialPlugins::around(PluginChoice consensus) const {
  return {{kTrialStore, config_}, {kTrialTransport, config_}, consensus};
}

}  // namespace clusterkit
