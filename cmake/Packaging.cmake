# The Debian packages that scripts/package builds: `clusterkit`, a node as a service, `libclusterkit-dev`, and one for each optional plugin.
foreach(program clusterkit clusterkitd)
  install(FILES packaging/completion/clusterkit DESTINATION share/bash-completion/completions RENAME ${program} COMPONENT node)
endforeach()
install(FILES packaging/completion/_clusterkit DESTINATION share/zsh/vendor-completions COMPONENT node)
install(FILES packaging/debian/sharded-server.conf DESTINATION share/clusterkit COMPONENT node)

# Messages and alerts name pages of the manual as docs/..., which is relative to this directory.
install(CODE "set(install_docs \"${PROJECT_SOURCE_DIR}/packaging/install-docs\")" COMPONENT node)
install(CODE [[
  set(manual "${CMAKE_INSTALL_PREFIX}/share/doc/clusterkit")
  execute_process(COMMAND "${install_docs}" "$ENV{DESTDIR}${manual}"
    OUTPUT_VARIABLE documents OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" documents "${documents}")
  list(TRANSFORM documents PREPEND "${manual}/")
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES ${documents})
]] COMPONENT node)

# What only a package of the system may install.
install(FILES packaging/debian/clusterkit.service DESTINATION /lib/systemd/system COMPONENT service EXCLUDE_FROM_ALL)
install(FILES packaging/debian/logrotate DESTINATION /etc/logrotate.d RENAME clusterkit COMPONENT service EXCLUDE_FROM_ALL)
execute_process(COMMAND gzip -9nc ${PROJECT_SOURCE_DIR}/CHANGELOG.md OUTPUT_FILE ${PROJECT_BINARY_DIR}/changelog.gz)
function(install_documents package component)
  install(FILES ${PROJECT_BINARY_DIR}/changelog.gz DESTINATION share/doc/${package} COMPONENT ${component} EXCLUDE_FROM_ALL)
  install(FILES LICENSE DESTINATION share/doc/${package} RENAME copyright COMPONENT ${component} EXCLUDE_FROM_ALL)
endfunction()
install_documents(clusterkit service)
install_documents(libclusterkit-dev development_documents)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_VENDOR "The ClusterKit authors")
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_COMPONENTS_ALL node service development development_documents)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_MAINTAINER "The ClusterKit authors <clusterkit@example.org>")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_CLUSTERKIT_PACKAGE_NAME clusterkit)
set(CPACK_DEBIAN_CLUSTERKIT_PACKAGE_SECTION net)
set(CPACK_DEBIAN_CLUSTERKIT_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_CLUSTERKIT_PACKAGE_DEPENDS adduser)
set(CPACK_DEBIAN_CLUSTERKIT_PACKAGE_SUGGESTS logrotate)
set(CPACK_DEBIAN_CLUSTERKIT_PACKAGE_CONTROL_EXTRA
  packaging/debian/conffiles packaging/debian/postinst packaging/debian/prerm packaging/debian/postrm)
list(TRANSFORM CPACK_DEBIAN_CLUSTERKIT_PACKAGE_CONTROL_EXTRA PREPEND ${PROJECT_SOURCE_DIR}/)

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libclusterkit-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libboost-dev, libldns-dev, libnghttp2-dev, libnl-route-3-dev, libpoco-dev, libre2-dev, libssl-dev, prometheus-cpp-dev")
# The plugins, for programs with a node inside, and the daemon, for tests of plugins.
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_RECOMMENDS "clusterkit (= ${PROJECT_VERSION})")

# The first line is the summary.
set(CPACK_DEBIAN_CLUSTERKIT_DESCRIPTION "node of a ClusterKit cluster
ClusterKit tells a distributed application which node owns which key, which
nodes are alive, and what the cluster has agreed on.
This package starts a node as a service, and has the CLI and the manual.")
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION "C++ library of ClusterKit
For programs with a node inside, for programs that ask the nodes of a
cluster, and for plugins. With files for CMake and pkg-config. Linking the
libraries needs GCC 16.")

# An optional plugin brings its library along, so the package of the node depends on none of these.
get_property(optional_plugins GLOBAL PROPERTY clusterkit_optional_plugins)
foreach(plugin ${optional_plugins})
  install_documents(clusterkit-${plugin} ${plugin}-documents)
  list(APPEND CPACK_COMPONENTS_ALL ${plugin} ${plugin}-documents)
  string(TOUPPER ${plugin} group)
  set(CPACK_DEBIAN_${group}_PACKAGE_NAME clusterkit-${plugin})
  set(CPACK_DEBIAN_${group}_PACKAGE_SECTION net)
  set(CPACK_DEBIAN_${group}_PACKAGE_SHLIBDEPS ON)
  set(CPACK_DEBIAN_${group}_PACKAGE_DEPENDS "clusterkit (= ${PROJECT_VERSION})")
  get_target_property(CPACK_DEBIAN_${group}_DESCRIPTION ${plugin} CLUSTERKIT_DESCRIPTION)
  string(APPEND CPACK_DEBIAN_CLUSTERKIT_PACKAGE_SUGGESTS ", clusterkit-${plugin}")
endforeach()

include(CPack)
cpack_add_component(node GROUP clusterkit)
cpack_add_component(service GROUP clusterkit)
cpack_add_component(development GROUP development)
cpack_add_component(development_documents GROUP development)
cpack_add_component_group(clusterkit)
cpack_add_component_group(development)
foreach(plugin ${optional_plugins})
  cpack_add_component(${plugin} GROUP ${plugin})
  cpack_add_component(${plugin}-documents GROUP ${plugin})
  cpack_add_component_group(${plugin})
endforeach()
