// The condition of a fenced write. The write is applied only while a grant, or the lock on a key, still has
// this number.
#pragma once

#include <string>

#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct Fence {
  std::string group;  // An empty group means that the fence refers to a lock.
  std::string name;   // This is the partition's name, or the locked key.
  LogIndex number;    // This is the grant's epoch, or the lock's index.
};

auto tableOf(fields::Type<Fence>)
    -> fields::Table<fields::Data<1, &Fence::group>, fields::Data<2, &Fence::name>,
                     fields::Varint<3, &Fence::number>>;

}  // namespace clusterkit
