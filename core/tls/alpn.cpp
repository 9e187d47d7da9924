#include "tls/alpn.hpp"

#include <new>
#include <string>

#include "tls/openssl.hpp"

namespace clusterkit::tls {

void offerProtocol(Stream& stream, std::string_view protocol) {
  const std::string list = std::string(1, static_cast<char>(protocol.size())).append(protocol);
  const auto size = static_cast<unsigned>(protocol.empty() ? 0 : list.size());
  if (SSL_set_alpn_protos(const_cast<ssl_st*>(stream.raw()),
                          reinterpret_cast<const unsigned char*>(list.data()), size) != 0)
    throw std::bad_alloc();
}

}  // namespace clusterkit::tls
