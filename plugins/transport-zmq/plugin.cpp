// The component "zmq": see README.md.
#include "zmq_transport.hpp"

CK_TRANSPORT(clusterkit::zmq::ZmqTransport, "zmq", CLUSTERKIT_VERSION,
             "Messages between nodes over ZeroMQ, optionally encrypted with CURVE", 0);
