// The environment variables of the CLI. They have the same prefix as the variables that set configuration
// keys, but they are not such keys.
#pragma once

#include <array>
#include <string_view>

namespace clusterkit::variables {

inline constexpr const char* kAddress = "CLUSTERKIT_ADDRESS";
inline constexpr const char* kToken = "CLUSTERKIT_TOKEN";
inline constexpr const char* kTokenFile = "CLUSTERKIT_TOKEN_FILE";
inline constexpr const char* kAuthorities = "CLUSTERKIT_AUTHORITIES";
inline constexpr const char* kCertificate = "CLUSTERKIT_CERTIFICATE";
inline constexpr const char* kKey = "CLUSTERKIT_KEY";
inline constexpr const char* kClusterId = "CLUSTERKIT_CLUSTER_ID";

inline constexpr std::array<std::string_view, 7> kOfTheCommand = {
    kAddress, kToken, kTokenFile, kAuthorities, kCertificate, kKey, kClusterId};

}  // namespace clusterkit::variables
