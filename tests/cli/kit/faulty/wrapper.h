/* A plugin that wraps the good plugin of the variable KIT_BASE, and adds the one fault that KIT_FAULT names.
 * The source of a kind includes this, defines the four functions below, and has KIND and FLAGS from the
 * build. */
#ifndef CLUSTERKIT_TESTS_WRAPPER_H
#define CLUSTERKIT_TESTS_WRAPPER_H

#include <clusterkit/plugin.h>
#include <dlfcn.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

static const void* wrap_table(void* self, const char* id);
static const void* wrap_upcalls(const void* upcalls);
static void wrap_host(ck_host* host);
static ck_status wrap_create(const ck_host* host, const ck_config* config, void** self, ck_error* error);

static const ck_component* base;
static ck_host real; /* the host's own functions, without a cx */

/* The base gets its own self and the host's own cx, so only the functions with a fault need to be wrapped. */
static struct made {
  ck_host host;
  void* self;
} made[4096];
static size_t made_count;

static inline bool fault(const char* name) {
  const char* chosen = getenv("KIT_FAULT");
  return chosen != NULL && strcmp(chosen, name) == 0;
}

static inline void* cx_of(const void* self) {
  size_t at = made_count - 1;
  while (made[at].self != self) --at;
  return made[at].host.cx;
}

static inline void complete_with(void* cx, ck_token token, ck_status status, uint64_t value0) {
  const ck_result result = {.size = sizeof result, .status = status, .value0 = value0};
  real.complete(cx, token, &result);
}

static const void* host_iface(void* cx, const char* id) {
  const void* offered = real.iface(cx, id);
  return offered != NULL && strcmp(id, CK_HOST_READINESS) != 0 ? wrap_upcalls(offered) : offered;
}

static ck_status create(const ck_host* host, const ck_config* config, void** self, ck_error* error) {
  if (made_count == 0) real = *host;
  struct made* one = &made[made_count++];
  one->host = *host;
  one->host.iface = host_iface;
  wrap_host(&one->host);
  const ck_status status = wrap_create(&one->host, config, self, error);
  one->self = status == CK_OK ? *self : NULL;
  return status;
}

CK_LIBRARY_NOTE("faulty", "1", 0);
CK_COMPONENT_NOTE(KIND, "faulty", "1", "has one fault", FLAGS);
static ck_component component = {.size = sizeof component,
                                 .flags = FLAGS,
                                 .kind = KIND,
                                 .id = "faulty",
                                 .summary = "has one fault",
                                 .version = "1",
                                 .option_size = sizeof(ck_option),
                                 .create = create,
                                 .iface = wrap_table};
static const ck_component* const components[] = {&component, NULL};
CK_EXPORT_ENTRY clusterkit_plugin_v1 = {sizeof(ck_entry), CK_ABI_MAJOR, CK_ABI_MINOR, 0, 0, 0,
                                        "faulty",         "1",          components};

/* Before the constructors of the kind's source. */
__attribute__((constructor(101))) static void load_base(void) {
  const char* file = getenv("KIT_BASE");
  void* library = file != NULL ? dlopen(file, RTLD_NOW) : NULL;
  if (library == NULL) abort();
  base = ((const ck_entry*)dlsym(library, CK_ENTRY_SYMBOL))->components[0];
  component.options = base->options;
  component.destroy = base->destroy;
}

#endif
