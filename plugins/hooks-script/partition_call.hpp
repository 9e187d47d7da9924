// What a script gets in addition when it is the copy or the drop hook. The functions are pure.
#pragma once

#include <clusterkit/sink.hpp>
#include <map>
#include <string>

namespace clusterkit::script {

bool isPartitionCall(const Event& event);
// Returns the call's fields as environment variables, so that a script needs no JSON parser. Throws
// Error(CK_INVALID) if the event is not JSON.
std::map<std::string, std::string> variablesOfCall(const Event& event);

}  // namespace clusterkit::script
