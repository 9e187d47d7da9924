/* A sink that takes every event, with the fault that its build defines. */
#include <clusterkit/sink.h>
#include <stdlib.h>

#ifdef SANITIZED
void __asan_init(void); /* what such a file imports, without the need for the sanitizer itself */
__attribute__((constructor)) static void start_sanitizer(void) { __asan_init(); }
#endif

static ck_status create(const ck_host* host, const ck_config* config, void** self, ck_error* error) {
  (void)host, (void)config, (void)error;
  *self = malloc(100);
  return CK_OK;
}

static ck_status deliver(void* self, const ck_event* event, ck_error* error) {
  (void)self, (void)event, (void)error;
#ifdef CRASHES
  abort();
#endif
  return CK_OK;
}

static void destroy(void* self) {
#ifndef LEAKS
  free(self);
#endif
}

#ifdef NEEDS_OPTION
#define GREETING CK_OPTION_REQUIRED
#else
#define GREETING 0
#endif
static const ck_option options[] = {{"greeting", CK_TYPE_STRING, GREETING, NULL, 0, 0, NULL, "Any text"},
                                    {0}};

CK_C_SINK("checked", "1.0", "Takes every event", options, create, deliver, destroy);
