# The directories of the CLI, from the bottom up (cmake/Folders.cmake).
clusterkit_folder(cli/arguments USES base)
clusterkit_folder(cli/output IN cli_parts USES base)
clusterkit_folder(cli/common IN cli_parts USES os http/client cli/arguments cli/output)
clusterkit_folder(cli/table IN cli_parts USES cli/common)
clusterkit_folder(cli/groups IN cli_parts USES cluster/groups cli/common)
clusterkit_folder(cli/remote IN cli_parts USES diagnosis clients/cpp/client cluster/settings cli/groups)
clusterkit_folder(cli/run IN cli_parts USES clients/cpp/client/groups cli/common)
clusterkit_folder(cli/values IN cli_parts USES cluster/model cli/run)
clusterkit_folder(cli/local IN cli_parts USES config swap cli/common LINK Poco::Crypto OpenSSL::Crypto)
clusterkit_folder(cli IN cli_parts USES cli/table cli/values cli/remote cli/local EXCEPT main.cpp)

# The conformance kit for plugin authors
clusterkit_folder(cli/kit/harness IN kit_parts USES runtime host/loader LINK ${CMAKE_DL_LIBS})
clusterkit_folder(cli/kit/store IN kit_parts USES cli/kit/harness EXCEPT interposed.cpp)
clusterkit_folder(cli/kit/transport IN kit_parts USES cli/kit/harness)
clusterkit_folder(cli/kit/sink IN kit_parts USES net cli/kit/harness)
clusterkit_folder(cli/kit/consensus IN kit_parts USES cli/kit/store)
clusterkit_folder(cli/kit/common IN kit_parts USES cli/kit/transport cli/kit/sink cli/kit/consensus)
clusterkit_folder(cli/kit IN kit_parts USES cli/arguments cli/kit/common EXCEPT main.cpp)

clusterkit_optimize_for_size(cli_arguments cli_parts kit_parts)

# plugin_template.cpp: the examples as text.
set(templates "")
foreach(project sink-file sink-file-c sink-file-rust store-lmdb)
  set(folder ${PROJECT_SOURCE_DIR}/examples/${project})
  file(GLOB files CONFIGURE_DEPENDS LIST_DIRECTORIES false RELATIVE ${folder} ${folder}/* ${folder}/src/*)
  list(REMOVE_ITEM files Cargo.lock events.jsonl)  # left by someone who has tried the example in place
  string(APPEND templates "\n    {\"${project}\", {")
  foreach(file ${files})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${folder}/${file})
    file(READ ${folder}/${file} text)
    string(APPEND templates "\n        {\"${file}\", R\"~~~(${text})~~~\"},")
  endforeach()
  string(APPEND templates "}},")
endforeach()
configure_file(local/plugin_template.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/plugin_template.cpp @ONLY)
target_sources(clusterkit_cli_parts PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/plugin_template.cpp)

add_executable(clusterkit_cli main.cpp)
clusterkit_precompile(clusterkit_cli)
set_target_properties(clusterkit_cli PROPERTIES OUTPUT_NAME clusterkit)
target_link_libraries(clusterkit_cli PRIVATE clusterkit_cli_parts clusterkit_warnings)
clusterkit_install_program(clusterkit_cli bin)
clusterkit_manual_page(clusterkit_cli "asks and changes a ClusterKit cluster")

add_subdirectory(kit)
