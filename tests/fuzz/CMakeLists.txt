# Each target twice: under clang's libFuzzer (preset `fuzz`) as a program of its own, `fuzz_NAME`; in every other build as
# part of one test, `fuzz_corpus`, that runs each file of the corpus once.
set(fuzzing FALSE)
if(CLUSTERKIT_SANITIZE STREQUAL "fuzzer")
  set(fuzzing TRUE)
endif()

if(fuzzing)
  add_custom_target(fuzzers)
else()
  clusterkit_glob(seeds seeds)
  clusterkit_test(fuzz_corpus LABEL unit
    SOURCES replay_test.cpp ${seeds} ../config/config_sample.cpp
    LINK clusterkit_config raft_test_support)
  target_compile_definitions(fuzz_corpus PRIVATE CLUSTERKIT_FUZZ_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
endif()

# clusterkit_fuzz(NAME [IN directory] LINK libraries...): the target in NAME.cpp, which defines LLVMFuzzerTestOneInput.
function(clusterkit_fuzz name)
  cmake_parse_arguments(ARG "" "IN" "LINK" ${ARGN})
  cmake_path(APPEND ARG_IN ${name}.cpp OUTPUT_VARIABLE source)
  if(fuzzing)
    add_executable(fuzz_${name} ${source})
    target_include_directories(fuzz_${name} PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/core ${CMAKE_SOURCE_DIR}/tests)
    target_link_libraries(fuzz_${name} PRIVATE ClusterKit::headers clusterkit_warnings ${ARG_LINK})
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    set_target_properties(fuzz_${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/fuzz)
    add_dependencies(fuzzers fuzz_${name})
  else()
    target_sources(fuzz_corpus PRIVATE ${source})
    set_source_files_properties(${source} PROPERTIES COMPILE_DEFINITIONS LLVMFuzzerTestOneInput=fuzz_${name})
    target_link_libraries(fuzz_corpus PRIVATE ${ARG_LINK})
  endif()
endfunction()

# What targets are made of beside their own file.
clusterkit_test_library(fuzz_config SOURCES config.cpp LINK clusterkit_config)
# Apart, because the two plugins' headers have the same names.
clusterkit_test_library(fuzz_webhook_settings SOURCES webhook_settings.cpp LINK hooks_webhook_parts)
clusterkit_test_library(fuzz_script_settings SOURCES script_settings.cpp LINK hooks_script_parts)
clusterkit_test_library(fuzz_http SOURCES http_answers.cpp http_exchange.cpp LINK clusterkit_http_test_support)
clusterkit_test_library(fuzz_peers SOURCES peers_at_work.cpp LINK scripted_cluster clusterkit_controller)
clusterkit_test_library(fuzz_raft SOURCES raft_at_mercy.cpp LINK raft_test_support)
# The library etcd_engine exists only with gRPC, which its parsers do not need.
clusterkit_test_library(fuzz_etcd_messages SOURCES ${CMAKE_SOURCE_DIR}/plugins/consensus-etcd/etcd/messages.cpp LINK etcd_log)

clusterkit_fuzz(check_answer LINK clusterkit_services_checks)
clusterkit_fuzz(command LINK clusterkit_state)
clusterkit_fuzz(config_ini LINK fuzz_config)
clusterkit_fuzz(config_xml LINK fuzz_config)
clusterkit_fuzz(consul_filter LINK clusterkit_consul_filter)
clusterkit_fuzz(elf_notes LINK clusterkit_host clusterkit_state)
clusterkit_fuzz(hook_section LINK fuzz_webhook_settings fuzz_script_settings clusterkit_host)
clusterkit_fuzz(http_request LINK fuzz_http)
clusterkit_fuzz(node_answer LINK clusterkit_node)
clusterkit_fuzz(peer_message LINK fuzz_peers)
clusterkit_fuzz(raft_core LINK fuzz_raft)
clusterkit_fuzz(raft_message LINK raft_core)
# Raft and the host have types of the same names.
set_source_files_properties(raft_core.cpp raft_message.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
clusterkit_fuzz(script_event LINK hooks_script_parts)
clusterkit_fuzz(script_output LINK hooks_script_parts)
clusterkit_fuzz(snapshot LINK clusterkit_state)
clusterkit_fuzz(webhook_answer LINK hooks_webhook_parts)
clusterkit_fuzz(wire_frame LINK transport_zmq_parts)

# These come last and include a plugin's header by its full path, because several plugins have headers of the same name.
clusterkit_fuzz(backlog_chunk IN parsers LINK clusterkit_events)
clusterkit_fuzz(cli_input IN parsers LINK clusterkit_cli_parts)
clusterkit_fuzz(client_response IN parsers LINK clusterkit_client)
clusterkit_fuzz(consul_body IN parsers LINK clusterkit_consul)
clusterkit_fuzz(dns_query IN parsers LINK clusterkit_dns)
clusterkit_fuzz(etcd_record IN parsers LINK etcd_log)
clusterkit_fuzz(etcd_response IN parsers LINK fuzz_etcd_messages)
clusterkit_fuzz(folder_record IN parsers LINK clusterkit_datadir)
clusterkit_fuzz(short_text IN parsers LINK clusterkit_state clusterkit_net)
clusterkit_fuzz(sink_frame IN parsers LINK clusterkit_isolation)
clusterkit_fuzz(sqlite_log IN parsers LINK store_sqlite_parts)
clusterkit_fuzz(tls_frame IN parsers LINK transport_tls_parts)
