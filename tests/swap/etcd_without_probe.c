/* The etcd plugin in the file BASE, without the interface of consensus_swap.h. It stands for a plugin with an
 * engine that was built before that interface existed. */
#include <clusterkit/consensus_swap.h>
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>

static const ck_component* base;

static const void* iface(void* self, const char* id) {
  return strcmp(id, CK_CONSENSUS_SWAP) == 0 ? NULL : base->iface(self, id);
}

CK_LIBRARY_NOTE("etcd", "1", 0);
CK_COMPONENT_NOTE(CK_CONSENSUS_KIND, "etcd", "1", "has no probe",
                  CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT);
static ck_component component;
static const ck_component* const components[] = {&component, NULL};
CK_EXPORT_ENTRY clusterkit_plugin_v1 = {sizeof(ck_entry), CK_ABI_MAJOR, CK_ABI_MINOR, 0, 0, 0,
                                        "etcd",           "1",          components};

__attribute__((constructor)) static void load_base(void) {
  void* library = dlopen(BASE, RTLD_NOW);
  if (library == NULL) abort();
  base = ((const ck_entry*)dlsym(library, CK_ENTRY_SYMBOL))->components[0];
  component = *base;
  component.version = "1";
  component.summary = "has no probe";
  component.iface = iface;
}
