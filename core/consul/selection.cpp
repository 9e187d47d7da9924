#include "consul/selection.hpp"

#include "consul/filter/filter_error.hpp"
#include "consul/wire/catalog.hpp"
#include "consul/wire/errors.hpp"

namespace clusterkit::consul {

std::string parseFilter(const Parameters& parameters) {
  if (parameters.all("filter").size() > 1)
    http::refuseRequest("a request may have one filter; join the expressions by and");
  return parameters.text("filter");
}

bool takesFilter(std::string_view path) {
  return path == "/v1/agent/services" || path == "/v1/agent/checks" || path.starts_with("/v1/catalog/node") ||
         path.starts_with("/v1/catalog/service") || path.starts_with("/v1/health/");
}

Selection::Selection(std::string_view expression, const filter::Field& fields) {
  try {
    if (!expression.empty()) filter_.emplace(expression, fields);
  } catch (const filter::FilterError& error) {
    fail(std::string("Failed to create boolean expression evaluator: ") + error.what());
  }
}

bool Selection::takes(const std::function<void(JsonText&)>& write) {
  if (!filter_) return true;
  JsonText entry;
  write(entry);
  try {
    return filter_->accepts(entry.text());
  } catch (const filter::FilterError& error) {
    http::refuseRequest(error.what());  // not 500, which clients would retry
  }
}

bool Selection::takes(const ServiceRecord& service) {
  return takes([&service](JsonText& json) { writeService(json, service); });
}

bool Selection::takes(const CheckView& check) {
  return takes([&check](JsonText& json) { writeCheck(json, check); });
}

}  // namespace clusterkit::consul
