// The sink: one POST per event, or per batch.
#pragma once

#include <atomic>
#include <clusterkit/sink.hpp>

#include "conflicts.hpp"
#include "connection_pool.hpp"
#include "dialer.hpp"
#include "http/client/client_connection.hpp"
#include "settings.hpp"

namespace clusterkit::webhook {

class WebhookSink : public BatchingSink {
 public:
  static constexpr const ck_option* options = kOptions;

  explicit WebhookSink(const Setup& setup);

  // [pool] On any number of threads at once.
  Verdict deliverBatch(SinkBatch& batch) override;
  std::uint32_t maxBatch() const noexcept override { return settings_.batch; }
  // [any] What is under way ends within milliseconds, a later deliver at once.
  void cancel() override;

 private:
  struct Exchanged {
    Answer answer;
    bool repeated;  // the request had been sent before, without an answer
  };
  http::WaitLimits limitsOf(const Event& event) const;
  Exchanged exchange(const std::string& request, const http::WaitLimits& limits);
  Answer post(std::unique_ptr<http::ClientConnection> connection, const std::string& request,
              const http::WaitLimits& limits);
  std::int64_t wallSeconds() const { return host_.wall() / 1'000'000'000; }

  const Host host_;
  const Settings settings_;
  http::AbortSwitch stop_;
  const Dialer dialer_;
  ConnectionPool pool_;
  Conflicts conflicts_;
  std::atomic<bool> settled_ = false;  // an event is done with since the start
};

}  // namespace clusterkit::webhook
