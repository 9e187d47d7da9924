// POST /v1/node/reload: this node takes its configuration as it is now.
#pragma once

#include "http/reload_api.hpp"
#include "http/router.hpp"

namespace clusterkit::http {

class ReloadHandler {
 public:
  explicit ReloadHandler(ReloadApi& node) : node_(node) {}
  void addTo(Router& router);

 private:
  ReloadApi& node_;
};

}  // namespace clusterkit::http
