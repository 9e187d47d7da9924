# The pure part: decisions of the leader as functions of state and time.
clusterkit_library(clusterkit_controller
  SOURCES failure_detector.cpp first_policy.cpp flap_damping.cpp level_rise.cpp placement_view.cpp rebalancer.cpp session_keeper.cpp voter_balance.cpp controller.cpp
  LINK clusterkit_placement clusterkit_state)

# The shell around it, with the node loop, the coordinator and messages.
clusterkit_library(clusterkit_duties
  SOURCES admission.cpp announcer.cpp store_watch.cpp join_check.cpp leader_duties.cpp leader_gate.cpp leader_sessions.cpp probe_news.cpp probe_responder.cpp
  LINK clusterkit_controller clusterkit_cluster)
