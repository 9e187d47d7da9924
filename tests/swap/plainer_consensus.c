/* The consensus plugin NAME in the file BASE, without the interface of consensus_swap.h. With
 * WITHOUT_RECOVERY, it has no recovery interface either, and with NODES_VOTE it does not report that its
 * quorum is in its engine. It stands for a third-party plugin, and allows only one instance per process. Its
 * trials crash while the file in the variable CRASH_IN_TRIAL_WHILE exists. */
#include <clusterkit/consensus_engine.h>
#include <clusterkit/consensus_swap.h>
#include <dlfcn.h>
#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const ck_component* base;

static atomic_int instances;

static ck_status create(const ck_host* host, const ck_config* config, void** self, ck_error* error) {
  if (atomic_fetch_add(&instances, 1) != 0) abort();
  const char* crash = getenv("CRASH_IN_TRIAL_WHILE");
  if (crash != NULL && access(crash, F_OK) == 0 &&
      strcmp(program_invocation_short_name, "clusterkit-sink") == 0) {
    fputs("the trial crashes\n", stderr);
    abort();
  }
  const ck_status status = base->create(host, config, self, error);
  if (status != CK_OK) atomic_store(&instances, 0);
  return status;
}

static void destroy(void* self) {
  base->destroy(self);
  atomic_store(&instances, 0);
}

#ifdef NODES_VOTE
static ck_status engine_status(void* self, ck_engine_status* out) {
  const ck_consensus_engine_1* engine = base->iface(self, CK_CONSENSUS_ENGINE);
  const ck_status status = engine->status(self, out);
  out->flags &= ~CK_ENGINE_QUORUM_OUTSIDE;
  return status;
}

static const ck_consensus_engine_1 voting_engine = {sizeof voting_engine, 0, engine_status};
#endif

static const void* iface(void* self, const char* id) {
#ifdef NODES_VOTE
  if (strcmp(id, CK_CONSENSUS_ENGINE) == 0) return &voting_engine;
#endif
#ifdef WITHOUT_RECOVERY
  if (strcmp(id, CK_CONSENSUS_RECOVERY) == 0) return NULL;
#endif
  return strcmp(id, CK_CONSENSUS_SWAP) == 0 ? NULL : base->iface(self, id);
}

CK_LIBRARY_NOTE(NAME, "1", 0);
CK_COMPONENT_NOTE(CK_CONSENSUS_KIND, NAME, "1", "has no probe",
                  CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT | CK_COMPONENT_SINGLETON);
static ck_component component;
static const ck_component* const components[] = {&component, NULL};
CK_EXPORT_ENTRY clusterkit_plugin_v1 = {sizeof(ck_entry), CK_ABI_MAJOR, CK_ABI_MINOR, 0, 0, 0, NAME, "1",
                                        components};

__attribute__((constructor)) static void load_base(void) {
  void* library = dlopen(BASE, RTLD_NOW);
  if (library == NULL) abort();
  base = ((const ck_entry*)dlsym(library, CK_ENTRY_SYMBOL))->components[0];
  component = *base;
  component.version = "1";
  component.summary = "has no probe";
  component.flags = CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT | CK_COMPONENT_SINGLETON;
  component.create = create;
  component.destroy = destroy;
  component.iface = iface;
}
