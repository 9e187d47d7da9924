// What is measured of one hook sink.
#pragma once

#include <string>

#include "runtime/metrics.hpp"

namespace clusterkit {

struct SinkMeters {
  SinkMeters(MetricsSink& metrics, const std::string& sink)
      : delivered(metrics.counter("clusterkit_sink_delivered_total", "Events that a hook sink has taken.",
                                  {{"sink", sink}})),
        retries(metrics.counter("clusterkit_sink_retries_total",
                                "Deliveries that failed and are tried again.", {{"sink", sink}})),
        deadLetters(metrics.counter("clusterkit_sink_dead_letters_total", "Events that a hook sink gave up.",
                                    {{"sink", sink}})),
        lag(metrics.gauge("clusterkit_sink_lag_events", "Events that a hook sink has not yet done with.",
                          {{"sink", sink}})),
        down(metrics.gauge("clusterkit_sink_down",
                           "1 while a hook sink has failed, or its process starts again.", {{"sink", sink}})),
        seconds(metrics.timing("clusterkit_sink_delivery_seconds",
                               "Time from handing an event to a sink until its result.", {{"sink", sink}})) {}
  Counter& delivered;
  Counter& retries;
  Counter& deadLetters;
  Gauge& lag;
  Gauge& down;
  Timing& seconds;
};

}  // namespace clusterkit
