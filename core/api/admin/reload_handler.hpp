// POST /v1/node/reload: this node takes its configuration as it is now.
#pragma once

#include "api/common/router.hpp"
#include "facade/reload_api.hpp"

namespace clusterkit::http {

class ReloadHandler {
 public:
  explicit ReloadHandler(ReloadApi& node) : node_(node) {}
  void addTo(Router& router);

 private:
  ReloadApi& node_;
};

}  // namespace clusterkit::http
