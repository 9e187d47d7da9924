#include "datadir/offline_host.hpp"

namespace clusterkit {

OfflineHost::OfflineHost(Log& log) : log_(log), faults_(log, metrics_), tokens_(loop_.loop(), faults_) {}

OfflineHost::~OfflineHost() { end(); }

HostParts OfflineHost::parts() { return {loop_.loop(), workers_, log_, metrics_, faults_, tokens_}; }

}  // namespace clusterkit
