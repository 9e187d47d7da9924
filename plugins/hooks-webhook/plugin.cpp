// The component "webhook": see README.md.
#include "webhook_sink.hpp"

CK_CONCURRENT_SINK(clusterkit::webhook::WebhookSink, "webhook", CLUSTERKIT_VERSION,
                   "POSTs each event to a URL, optionally signed");
