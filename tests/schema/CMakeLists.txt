# The schemas of what is replicated and sent, as protobuf's own tools read them. The product has no generated code.
# From version 22, only Protobuf's own CMake package knows the libraries that it needs. Debian has no such package.
find_package(Protobuf CONFIG QUIET)
if(NOT Protobuf_FOUND)
  find_package(Protobuf QUIET)
endif()
if(NOT Protobuf_FOUND OR NOT TARGET protobuf::protoc)
  clusterkit_leave_out("the tests of the schemas" "Protobuf with protoc")
  return()
endif()

# clusterkit_protobuf(TARGET file.proto): a static library of the generated code (lite runtime), headers by basename.
function(clusterkit_protobuf target proto)
  get_filename_component(base ${proto} NAME_WE)
  get_filename_component(dir ${proto} DIRECTORY)
  set(out ${CMAKE_CURRENT_BINARY_DIR}/proto)
  add_custom_command(
    OUTPUT ${out}/${base}.pb.cc ${out}/${base}.pb.h
    COMMAND ${CMAKE_COMMAND} -E make_directory ${out}
    COMMAND protobuf::protoc --cpp_out=lite:${out} -I${dir} ${proto}
    DEPENDS ${proto})
  add_library(${target} STATIC ${out}/${base}.pb.cc ${out}/${base}.pb.h)
  target_include_directories(${target} SYSTEM PUBLIC ${out})
  target_link_libraries(${target} PUBLIC protobuf::libprotobuf-lite Threads::Threads)
endfunction()
set(core ${CMAKE_SOURCE_DIR}/core)
clusterkit_protobuf(replicated_proto ${core}/cluster/proto/replicated.proto)
clusterkit_protobuf(raft_proto ${CMAKE_SOURCE_DIR}/plugins/consensus-raft/wire/raft.proto)

# Field by field: the tables of fields and the schemas are one.
set(schemas ${core}/cluster/proto/replicated.proto ${core}/cluster/proto/peer_message.proto ${core}/controller/proto/duty.proto)
set(descriptors ${CMAKE_CURRENT_BINARY_DIR}/schemas.descriptors)
add_custom_command(
  OUTPUT ${descriptors}
  COMMAND protobuf::protoc --descriptor_set_out=${descriptors} -I${core}/cluster/proto -I${core}/controller/proto ${schemas}
  DEPENDS ${schemas})
add_custom_target(schema_descriptors DEPENDS ${descriptors})
clusterkit_test(schema_test LABEL unit SOURCES schema_test.cpp LINK clusterkit_controller protobuf::libprotobuf)
target_compile_definitions(schema_test PRIVATE SCHEMA_DESCRIPTORS="${descriptors}")
add_dependencies(schema_test schema_descriptors)

# These tests of the codecs compare with the generated code.
clusterkit_test(codec_schema_test LABEL unit SOURCES ../cluster/codec/codec_test.cpp LINK clusterkit_state replicated_proto)
clusterkit_test(raft_schema_test LABEL unit SOURCES ../consensus-raft/wire_schema_test.cpp LINK raft_test_support raft_proto)
