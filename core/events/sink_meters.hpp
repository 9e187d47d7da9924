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
        gaps(metrics.counter("clusterkit_sink_gaps_total", "Ranges of events that a hook sink has lost.",
                             {{"sink", sink}})),
        active(
            metrics.gauge("clusterkit_sink_active", "1 while this node runs a hook sink.", {{"sink", sink}})),
        standby(metrics.gauge("clusterkit_sink_standby",
                              "1 while this node leaves a hook sink to the leader.", {{"sink", sink}})),
        seconds(metrics.timing("clusterkit_sink_delivery_seconds",
                               "Time from handing an event to a sink until its result.", {{"sink", sink}})) {}
  Counter& delivered;
  Counter& retries;
  Counter& deadLetters;
  Gauge& lag;
  Gauge& down;
  Counter& gaps;
  Gauge& active;
  Gauge& standby;
  Timing& seconds;
};

}  // namespace clusterkit
