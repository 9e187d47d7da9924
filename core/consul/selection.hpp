// Which entries of a list a request wants by its `?filter=`. Every fault of the filter is a RequestError.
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

// Empty: the request has none.
std::string parseFilter(const Parameters& parameters);
bool takesFilter(std::string_view path);

// For one pass over one list, because the filter's budget of work is that of the pass.
class Selection {
 public:
  // An empty expression takes every entry.
  Selection(std::string_view expression, const filter::Field& fields);

  // `write` writes the entry. It is called only if there is a filter.
  bool takes(const std::function<void(JsonText&)>& write);
  bool takes(const ServiceRecord& service);
  bool takes(const CheckView& check);

 private:
  std::optional<filter::Filter> filter_;
};

}  // namespace clusterkit::consul
