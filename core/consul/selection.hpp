// Selects the entries of a list by the request's `?filter=`. Every error of the filter is thrown as
// RequestError.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/json_text.hpp"
#include "consul/filter/filter.hpp"
#include "consul/wire/checks.hpp"
#include "consul/wire/parameters.hpp"

namespace clusterkit::consul {

// Returns the filter's text, which is empty if the request has none.
std::string parseFilter(const Parameters& parameters);
// Tells whether the route with this path supports a filter.
bool takesFilter(std::string_view path);

// Use one object for one pass over one list, because it holds the filter's work budget. It is not
// thread-safe.
class Selection {
 public:
  // An empty expression selects every entry.
  Selection(std::string_view expression, const filter::Field& fields);

  // Tells whether the entry is selected. `write` writes the entry, and is only called if there is a filter.
  bool takes(const std::function<void(JsonText&)>& write);
  bool takes(const ServiceRecord& service);
  bool takes(const CheckView& check);

 private:
  std::optional<filter::Filter> filter_;
};

}  // namespace clusterkit::consul
