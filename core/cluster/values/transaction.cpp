#include "cluster/values/transaction.hpp"

namespace clusterkit {

std::string_view toString(ValueOperation::Kind kind) {
  switch (kind) {
    case ValueOperation::Kind::Put: return "put";
    case ValueOperation::Kind::Delete: return "delete";
    case ValueOperation::Kind::DeletePrefix: return "delete_prefix";
    case ValueOperation::Kind::Get: return "get";
  }
  return {};
}

}  // namespace clusterkit
