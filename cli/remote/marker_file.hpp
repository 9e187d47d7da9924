// The file of `service starting --marker`, which shows that a server has the data of its previous run.
//
// The file has the random token of the previous start. While a start is being announced, it also has the next
// token, so that it matches the cluster's record whether or not the announcement takes effect. Next tokens
// are odd. Between two starts, an even number takes their place, which is a hash of the file's own identity
// (os/file_identity.hpp). A copy of the file, which comes back with older data, thus does not pass for it. If
// that number is 0, the file counts as the original.
//
// The caller may be root while the server's user controls the directory. A symbolic link in the place of the
// file is therefore never followed, and no other kind of file is replaced. All calls block. They throw
// std::runtime_error with one line for the user, and the file then still matches whatever it matched before.
#pragma once

#include <cstdint>
#include <filesystem>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

struct MarkerTokens {
  std::uint64_t current = 0, next = 0;  // 0 means none.
  bool wasCopy = false;                 // The file was a copy, and so has no current token.
};

class MarkerFile {
 public:
  // Opens the file's directory, which must exist. Throws UsageError if `path` is relative or has no name.
  explicit MarkerFile(std::filesystem::path path);

  // Returns the tokens to announce, which are on disk by then. A file that is missing, damaged or a copy
  // has no current token. The next token of an unfinished start is used again.
  MarkerTokens beginStart() const;
  // Leaves only the next token. Call it after the cluster has acknowledged the announcement, and start the
  // server only if it returns.
  void finishStart(const MarkerTokens& tokens) const;

 private:
  MarkerTokens read(const std::filesystem::path& path) const;
  void write(const MarkerTokens& tokens) const;

  std::filesystem::path path_;
  OwnedDescriptor directory_;
};

}  // namespace clusterkit::cli
