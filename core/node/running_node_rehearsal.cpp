// A start that nobody else notices, for a look at what it would come upon.
#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"
#include "node/running_node.hpp"

namespace clusterkit {

void RunningNode::rehearse() {
  rehearses_ = true;
  thread_ = std::thread([this] { loop_.run(); });
  loop_.post([this] { openStore(); });
  started_.get_future().get();  // throws what fail() put there
}

// Within one turn of the loop: the consensus gets no time to vote or to send.
void RunningNode::rehearseConsensus() {
  if (refusesToFound()) return;
  coordinator_.attach(stack_, identity_.member, identity_.boot);
  const ClusterId cluster = identity_.cluster ? identity_.cluster : foundingId(loop_.random64());
  try {
    stack_.startConsensus({restarted_ ? BootKind::Restart : BootKind::New,
                           cluster,
                           {identity_.member, transport_.endpoint, transport_.publicKey}});
  } catch (const PluginError& error) {
    return fail(kExitPlugin, error.what());
  }
  stack_.stopConsensus([this](const CallOutcome&) {
    startAnswered_ = true;
    started_.set_value();
  });
}

}  // namespace clusterkit
