#include "host/loader/private_group.hpp"

#include <grp.h>
#include <pwd.h>

#include <set>
#include <string>

namespace clusterkit {
namespace {

constexpr std::size_t kMaxEntry = 64 * 1024;

}  // namespace

bool isPrivateGroup(gid_t group, uid_t user) {
  std::string buffer(kMaxEntry, '\0');
  struct group entry {};
  struct group* found = nullptr;
  if (::getgrgid_r(group, &entry, buffer.data(), buffer.size(), &found) != 0 || found == nullptr)
    return false;
  std::set<std::string> named;
  for (char** member = found->gr_mem; *member != nullptr; ++member) named.insert(*member);

  bool hasMembers = false, onlyTrusted = true;
  struct passwd account {};
  struct passwd* next = nullptr;
  ::setpwent();
  while (onlyTrusted && ::getpwent_r(&account, buffer.data(), buffer.size(), &next) == 0) {
    const bool isNamed = named.erase(next->pw_name) != 0;
    if (!isNamed && next->pw_gid != group) continue;
    hasMembers = true;
    onlyTrusted = next->pw_uid == 0 || next->pw_uid == user;
  }
  ::endpwent();
  // A member name without an account could belong to anyone.
  return hasMembers && onlyTrusted && named.empty();
}

}  // namespace clusterkit
