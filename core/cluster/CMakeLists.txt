clusterkit_library(clusterkit_json SOURCES json_text.cpp PRIVATE_LINK clusterkit_text)

# The pure part: state, commands, apply, codecs, events. apply_*.cpp: what each kind of command does.
file(GLOB apply CONFIGURE_DEPENDS apply*.cpp)
clusterkit_library(clusterkit_state
  SOURCES siphash.cpp partition_copies.cpp gathering.cpp stores.cpp words.cpp cluster_facts.cpp access_rules.cpp token_text.cpp feature_level.cpp upgrade.cpp state.cpp state_hash.cpp health.cpp service_registry.cpp services.cpp consul_values.cpp
          event.cpp event_json.cpp event_lines.cpp event_window.cpp event_codec.cpp sink_cursor.cpp command.cpp command_codec.cpp
          policy_options.cpp cluster_options.cpp settings_group.cpp restored_state.cpp snapshot_writer.cpp snapshot_reader.cpp ${apply}
  LINK clusterkit_json clusterkit_placement clusterkit_discovery
  PRIVATE_LINK clusterkit_host)

# The shell around the pure state: coordinator, the way to the leader, snapshots, messages between nodes.
clusterkit_library(clusterkit_cluster
  SOURCES cluster_clock.cpp coordinator.cpp forward_intake.cpp leader_desk.cpp leader_path.cpp outcome_exchange.cpp peer_link.cpp read_path.cpp recent_states.cpp snapshotter.cpp
  LINK clusterkit_state clusterkit_host)
