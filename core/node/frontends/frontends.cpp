#include "node/frontends/frontends.hpp"

#include <utility>

#include "api/explain/inquiries.hpp"
#include "base/api_states.hpp"
#include "base/version.hpp"
#include "node/frontends/access_control.hpp"
#include "node/frontends/listening.hpp"
#include "node/frontends/server_tls.hpp"

namespace clusterkit {

Frontends::Frontends(const Settings& settings, Log& log)
    : settings_(settings), log_(log), tls_(serverTls(settings, log)) {}

void Frontends::start(const Parts& parts) {
  access_ = makeAccessControl(settings_, log_);
  access_->initialMode = parts.initialMode;
  access_->machineOf = parts.machineOf;
  inquiries_ = http::Api::makeInquiries(parts.backends, &parts.peers, access_);
  std::vector<http::RequestHandler*> handlers;
  for (std::uint64_t i = 0; i < settings_.http.threads; ++i) {
    http::Api& api = apis_.emplace_back(parts.backends, settings_.http.ipFormat, access_, inquiries_);
    api.guardBy(parts.peerAuth);
    api.measure(parts.metrics);
    handlers.push_back(&api);
  }
  server_ = listenFor(withWriteWindow(serverOptions(settings_.http, tls_)), handlers);
  if (settings_.consul.listen) {
    const auto ignored = [this](const std::string& registration, const std::string& fields) {
      log_.warn("consul_fields_ignored", {{"registration", registration}, {"fields", fields}});
    };
    const auto usesTls = [this] {
      const std::lock_guard lock(tlsMutex_);
      return tls_ != nullptr;
    };
    consulApi_ = std::make_unique<consul::Api>(
        parts.backends.cluster, parts.backends.services,
        consul::Options{settings_.consul.datacenter, kVersion, ignored, usesTls}, access_);
    consul_ = listenFor(withWriteWindow(consulServerOptions(settings_, tls_)), {consulApi_.get()},
                        "[consul] listen: ");
    consulApi_->attach(*consul_);
  }
  if (settings_.dns.listen) dns_ = dnsServer(settings_, parts.coordinator, log_);
  for (http::Api& api : apis_) api.attach(*server_);
  if (consul_)
    log_.info("consul_listening",
              {{"address", listenText(*settings_.consul.listen, settings_.consul.alsoListen)}});
  if (dns_)
    log_.info("dns_listening", {{"address", listenText(*settings_.dns.listen, settings_.dns.alsoListen)}});
  if (consul_) consul_->start();
  if (dns_) dns_->start();
  server_->start();  // This server starts last, because a request to it can reload the settings.
}

void Frontends::reconfigure(std::shared_ptr<tls::ServerContext> tls) {
  {
    const std::lock_guard lock(tlsMutex_);
    tls_ = tls;
  }
  if (consul_) consul_->limit(withWriteWindow(consulServerOptions(settings_, tls)));
  server_->limit(withWriteWindow(serverOptions(settings_.http, std::move(tls))));
  configureAccess(*access_, settings_);
}

void Frontends::stop() {
  if (inquiries_) inquiries_->stop();
  if (server_) server_->stop();
  if (consul_) consul_->stop();
  dns_.reset();
}

std::vector<facade::CertificateEnd> Frontends::certificates() const {
  std::unique_lock lock(tlsMutex_);
  const auto tls = tls_;
  lock.unlock();
  if (!tls) return {};
  const auto context = tls->at(std::chrono::steady_clock::now());
  std::vector<facade::CertificateEnd> all;
  if (const auto& own = context->own())
    all.push_back({"http", std::string(toString(ExpiryKind::Certificate)), own->name, own->begins, own->ends,
                   tls->refusesFiles()});
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  if (const auto next = context->nextAuthority(now))
    all.push_back(
        {"http", std::string(toString(ExpiryKind::Authority)), next->name, next->begins, next->ends});
  return all;
}

http::ServerOptions Frontends::withWriteWindow(http::ServerOptions options) const {
  options.writes = writes_;
  return options;
}

}  // namespace clusterkit
