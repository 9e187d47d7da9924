#include "node/membership_watch.hpp"

#include <utility>

namespace clusterkit {

MembershipWatch::MembershipWatch(NodeBase& base, PluginStack& stack, StatusTracker& status, PeerClient& peers,
                                 const Introduction& introduction, Findings findings)
    : base_(base),
      stack_(stack),
      status_(status),
      peers_(peers),
      introduction_(introduction),
      findings_(std::move(findings)) {}

void MembershipWatch::checkForRemoval() {
  if (removalCheck_) return;
  removalCheck_ = std::make_unique<MembershipCheck>(
      base_.loop, base_.workers, base_.coordinator, stack_.transport(), peers_, base_.log,
      introduction_.joinRequest(), introduction_.otherSeeds(), findings_.removed);
}

void MembershipWatch::scanPeers() {
  PeerScanner::Findings findings;
  findings.superseded = findings_.superseded;
  findings.isCopyOf = findings_.isCopyOf;
  findings.met = [this](const std::string& problem, const std::vector<std::string>& warnings) {
    status_.notice([&](StatusTracker::Notices& notices) {
      notices.problem = problem;
      notices.warnings = warnings;
    });
  };
  findings.seedsAreStale = [this](bool stale) {
    status_.notice([stale](StatusTracker::Notices& notices) { notices.staleSeeds = stale; });
  };
  findings.doubtsSeeds = [this](bool doubts) {
    status_.notice([doubts](StatusTracker::Notices& notices) { notices.doubtsSeeds = doubts; });
  };
  findings.hasSwitched = findings_.hasSwitchedTransport;
  findings.isPreparing = findings_.isPreparingTransport;
  scanner_ = std::make_unique<PeerScanner>(base_.loop, base_.workers, base_.coordinator, stack_.transport(),
                                           peers_, base_.log, introduction_.asker(), introduction_.seeds(),
                                           std::move(findings));
  status_.onSeen([this](const std::string& text) {
    if (const auto by = parseAsker(text)) scanner_->seenBy(*by);
  });
}

void MembershipWatch::stop() {
  if (removalCheck_) removalCheck_->stop();
  if (scanner_) scanner_->stop();
}

void MembershipWatch::onSettingsChanged() {
  if (removalCheck_) removalCheck_->configure(introduction_.joinRequest(), introduction_.otherSeeds());
}

void MembershipWatch::onSeedsChanged() {
  if (scanner_) scanner_->setSeeds(introduction_.seeds());
}

void MembershipWatch::onPluginsChanged() {
  if (scanner_) scanner_->setPlugins(introduction_.plugins());
  onSettingsChanged();  // The join request names the plugins too.
}

}  // namespace clusterkit
