// Deletes the values whose TTL has passed.
#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

Outcome applyBody(ApplyStep& step, const ExpireValues& command) {
  for (const ExpiredValue& expired : command.values) {
    const StoredValue* present = step.state.findValue(expired.key);
    if (present && present->version == expired.version && step.state.valueTtls.find(expired.key))
      eraseValue(step, expired.key, ValueEnd::Expired);
  }
  return {};
}

}  // namespace clusterkit
