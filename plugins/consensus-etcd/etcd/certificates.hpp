// The PEM files for TLS to etcd, read again when they change.
#pragma once

#include <clusterkit/plugin.hpp>
#include <string>

#include "tls/context.hpp"
#include "tls/file_stamps.hpp"

namespace clusterkit::etcd::v3 {

// The texts of the files; empty for a file that is not set.
struct Pem {
  std::string authorities, certificate, key;
};

class Certificates {
 public:
  // Throws Error that names the option and the file.
  Certificates(Host host, tls::Files files);

  const Pem& pem() const { return pem_; }
  // True when the files have changed and can be used. Files that cannot be used are logged, and pem() stays.
  bool refresh();

 private:
  Host host_;
  tls::Files files_;
  tls::FileStamps stamps_;
  Pem pem_;
};

}  // namespace clusterkit::etcd::v3
