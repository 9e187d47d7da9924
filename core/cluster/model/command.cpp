#include "cluster/model/command.hpp"

namespace clusterkit {

template struct CompiledOnce<CommandKinds>;

}  // namespace clusterkit
