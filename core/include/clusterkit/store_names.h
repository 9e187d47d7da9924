/* An optional interface, returned by iface() of a store component, that lists its named values. A node that
 * changes its storage plugin uses it to copy all named values, and not only those that the node knows. */
#ifndef CLUSTERKIT_STORE_NAMES_H
#define CLUSTERKIT_STORE_NAMES_H

#include "plugin.h"

#define CK_STORE_NAMES "clusterkit.store.names/1"

typedef struct ck_store_names_1 {
  uint32_t size, flags;
  /* Completes `token` with a payload that has every name once, zero-terminated, in any order. The result
   * reflects every earlier submit. [loop] */
  void (*list)(void* self, ck_token token) CK_NOEXCEPT;
} ck_store_names_1;

#endif
