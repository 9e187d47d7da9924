// The PEM files for TLS to etcd, read again when they change.
#pragma once

#include <clusterkit/plugin.hpp>
#include <string>

#include "tls/context.hpp"
#include "tls/file_stamps.hpp"

namespace clusterkit::etcd::v3 {

// The contents of the files. A text is empty if its file is not configured.
struct Pem {
  std::string authorities, certificate, key;
};

// For one thread at a time. The constructor and refresh() block on the file system.
class Certificates {
 public:
  // Reads the files. Throws Error, which names the option and the file, if one cannot be used.
  Certificates(Host host, tls::Files files);

  const Pem& pem() const { return pem_; }
  // Rereads the files if they have changed, and returns whether pem() is new. Unusable files are logged, and
  // pem() keeps its value.
  bool refresh();

 private:
  Host host_;
  tls::Files files_;
  tls::FileStamps stamps_;
  Pem pem_;
};

}  // namespace clusterkit::etcd::v3
