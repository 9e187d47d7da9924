// A file of the source tree that the build has compiled into the program (cmake/Embed.cmake).
#pragma once

#include <span>
#include <string_view>

namespace clusterkit {

struct EmbeddedFile {
  std::string_view name;  // The path below the directory that the build names.
  std::string_view bytes;
  std::string_view etag;  // A hash of the bytes, in quotes.
};

}  // namespace clusterkit
