/* An optional interface, returned by iface() of a consensus component that has options with
 * CK_OPTION_RELOADABLE. Without it, every change of an option needs a restart of the node. */
#ifndef CLUSTERKIT_RELOAD_H
#define CLUSTERKIT_RELOAD_H

#include "plugin.h"

#define CK_RELOAD "clusterkit.reload/1"

/* Both functions borrow `config` for the call. It has the new values of the reloadable options, and the
 * running values of all others. The host calls them only when a value has changed, at any time between create
 * and stop. A refusal fills in `error` and changes nothing. [loop] */
typedef struct ck_reload_1 {
  uint32_t size, flags;
  /* Tells whether apply would accept the options. A refusal cancels the node's whole reload. */
  ck_status (*check)(void* self, const ck_config* config, ck_error* error) CK_NOEXCEPT;
  ck_status (*apply)(void* self, const ck_config* config, ck_error* error) CK_NOEXCEPT;
} ck_reload_1;

#endif
