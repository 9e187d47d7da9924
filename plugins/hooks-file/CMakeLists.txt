clusterkit_add_plugin(hooks-file KIND sink SOURCES plugin.cpp line_file.cpp LIBRARIES clusterkit_os clusterkit_warnings)
