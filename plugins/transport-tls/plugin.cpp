// The component "tls": see README.md.
#include "tls_transport.hpp"

CK_TRANSPORT(clusterkit::tls_transport::TlsTransport, "tls", CLUSTERKIT_VERSION,
             "Messages between nodes over TCP with mutual TLS", 0);
