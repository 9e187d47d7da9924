/* Optional, by iface() of a store component: which named values it holds. With it, a node that changes its store takes
 * all of them along, and not only those that it knows of. */
#ifndef CLUSTERKIT_STORE_NAMES_H
#define CLUSTERKIT_STORE_NAMES_H

#include "plugin.h"

#define CK_STORE_NAMES "clusterkit.store.names/1"

typedef struct ck_store_names_1 {
  uint32_t size, flags;
  /* Result payload: every name once, each ended by a zero byte, in any order; sees every submit before it. [loop] */
  void (*list)(void* self, ck_token token) CK_NOEXCEPT;
} ck_store_names_1;

#endif
