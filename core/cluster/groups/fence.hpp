// The condition of a fenced write: it is applied only while a grant, or a lock on a value, still has this number.
#pragma once

#include <string>

#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct Fence {
  std::string group;  // empty: it is about a lock
  std::string name;   // the partition, or the key of the lock
  LogIndex number;    // the grant's epoch, or the lock's index
};

auto tableOf(fields::Type<Fence>)
    -> fields::Table<fields::Data<1, &Fence::group>, fields::Data<2, &Fence::name>,
                     fields::Varint<3, &Fence::number>>;

}  // namespace clusterkit
