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
    SOURCES replay_test.cpp ${seeds}
    LINK clusterkit_config raft_test_support)
  target_compile_definitions(fuzz_corpus PRIVATE CLUSTERKIT_FUZZ_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
endif()

# clusterkit_fuzz(NAME LINK libraries...): the target in NAME.cpp, which defines LLVMFuzzerTestOneInput.
function(clusterkit_fuzz name)
  cmake_parse_arguments(ARG "" "" "LINK" ${ARGN})
  if(fuzzing)
    add_executable(fuzz_${name} ${name}.cpp)
    target_include_directories(fuzz_${name} PRIVATE ${CMAKE_SOURCE_DIR}/core ${CMAKE_SOURCE_DIR}/tests)
    target_link_libraries(fuzz_${name} PRIVATE ClusterKit::headers clusterkit_warnings ${ARG_LINK})
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    set_target_properties(fuzz_${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/fuzz)
    add_dependencies(fuzzers fuzz_${name})
  else()
    target_sources(fuzz_corpus PRIVATE ${name}.cpp)
    set_source_files_properties(${name}.cpp PROPERTIES COMPILE_DEFINITIONS LLVMFuzzerTestOneInput=fuzz_${name})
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

clusterkit_fuzz(check_answer LINK clusterkit_services_checks)
clusterkit_fuzz(command LINK clusterkit_state)
clusterkit_fuzz(config_ini LINK fuzz_config)
clusterkit_fuzz(config_xml LINK fuzz_config)
clusterkit_fuzz(elf_notes LINK clusterkit_host clusterkit_state)
clusterkit_fuzz(hook_section LINK fuzz_webhook_settings fuzz_script_settings clusterkit_host)
clusterkit_fuzz(http_request LINK fuzz_http)
clusterkit_fuzz(node_answer LINK clusterkit_node)
clusterkit_fuzz(peer_message LINK fuzz_peers)
clusterkit_fuzz(raft_core LINK fuzz_raft)
clusterkit_fuzz(raft_message LINK raft_core)
clusterkit_fuzz(script_event LINK hooks_script_parts)
clusterkit_fuzz(script_output LINK hooks_script_parts)
clusterkit_fuzz(snapshot LINK clusterkit_state)
clusterkit_fuzz(webhook_answer LINK hooks_webhook_parts)
clusterkit_fuzz(wire_frame LINK transport_zmq_parts)
