#include "http/server/http_date.hpp"

#include <Poco/DateTimeFormat.h>
#include <Poco/DateTimeFormatter.h>
#include <Poco/Timestamp.h>

namespace clusterkit::http {

const std::string& HttpDate::at(std::time_t now) {
  if (now != second_) {
    text_ = Poco::DateTimeFormatter::format(Poco::Timestamp::fromEpochTime(now),
                                            Poco::DateTimeFormat::HTTP_FORMAT);
    second_ = now;
  }
  return text_;
}

}  // namespace clusterkit::http
