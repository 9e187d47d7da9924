# The C++ libraries, from the bottom up (cmake/Folders.cmake). Their public headers are in core/include.
clusterkit_folder(clients/cpp/client IN client USES os placement http/client)
clusterkit_folder(clients/cpp/client/groups IN client USES clients/cpp/client)
clusterkit_folder(clients/cpp/client/locks IN client USES clients/cpp/client)
clusterkit_folder(clients/cpp/client/discovery IN client USES clients/cpp/client)
clusterkit_folder(clients/cpp/sharding IN sharding USES runtime cluster/model clients/cpp/client LINK Poco::Foundation)
clusterkit_folder(clients/cpp/embedded IN embedded USES clients/cpp/sharding node)
