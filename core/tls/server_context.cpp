#include "tls/server_context.hpp"

#include <utility>

namespace clusterkit::tls {
namespace {

constexpr std::chrono::seconds kBetweenLooks{1};

}  // namespace

// The stamps are taken first, so that the next check finds a change made while the files were being read.
ServerContext::ServerContext(Files files, ClientCertificates clients, OnReload onReload)
    : files_(std::move(files)),
      clients_(clients),
      onReload_(std::move(onReload)),
      stamps_(files_),
      present_(Context::forServer(files_, clients_)) {}

std::shared_ptr<const Context> ServerContext::at(Time now) {
  const std::lock_guard lock(mutex_);
  if (now - lookedAt_ < kBetweenLooks) return present_;
  lookedAt_ = now;
  const FileStamps stamps(files_);
  if (stamps == stamps_) return present_;
  stamps_ = stamps;
  try {
    present_ = Context::forServer(files_, clients_);
    refusesFiles_ = false;
    onReload_({News::What::Taken, present_->warning()});
  } catch (const FileError& error) {
    refusesFiles_ = true;
    onReload_({News::What::Refused, error.what()});
  }
  return present_;
}

}  // namespace clusterkit::tls
