/* Faults that a plugin of any kind can have. The base is a store. */
#include <clusterkit/store.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

#include "wrapper.h"

#ifdef SECOND_SYMBOL
__attribute__((visibility("default"))) int second_symbol;
#endif
#ifdef UNIQUE_SYMBOL
__asm__(
    ".pushsection .data\n.globl shared_static\n.type shared_static, %gnu_unique_object\n"
    "shared_static: .long 0\n.size shared_static, 4\n.popsection");
#endif

static const ck_store_1* inner;
static void* volatile leaked;

static void nothing(void* arg) { (void)arg; }

static void* set_timer(void* cx) {
  real.timer_at(cx, 0, nothing, NULL);
  return NULL;
}

static void* stay(void* arg) {
  for (;;) pause();
  return arg;
}

static void open_store(void* self, ck_token token) {
  pthread_t thread;
  if (fault("timer-off-loop") && pthread_create(&thread, NULL, set_timer, cx_of(self)) == 0)
    pthread_join(thread, NULL);
  if (fault("leaks-thread")) pthread_create(&thread, NULL, stay, NULL);
  if (fault("leaks-child") && fork() == 0) _exit(0);
  if (fault("leaks-descriptor")) open("/dev/null", O_RDONLY);
  inner->open(self, token);
}

static ck_status submit(void* self, const ck_store_batch* batch, uint64_t seq) {
  if (fault("crashes")) fputs("the last <words>\n", stderr), abort();
  if (fault("exits")) exit(0);
  if (fault("hangs")) stay(NULL);
  return inner->submit(fault("shares-state") ? made[made_count - 1].self : self, batch, seq);
}

static void snap_write(void* self, uint64_t handle, uint64_t offset, ck_buf* chunk, ck_token token) {
  if (fault("keeps-buffer")) chunk->drop = NULL;
  ck_buf again = *chunk;
  inner->snap_write(self, handle, offset, chunk, token);
  if (fault("drops-buffer-twice")) again.drop(&again);
}

static void meta_get(void* self, const char* name, ck_token token) {
  if (!fault("never-completes")) inner->meta_get(self, name, token);
  if (fault("completes-twice")) complete_with(cx_of(self), token, CK_NOT_FOUND, 0);
}

static void call_after_stop(void* self) {
  const ck_store_host_1* upcalls = real.iface(cx_of(self), CK_STORE_HOST);
  upcalls->writable(cx_of(self));
  base->destroy(self);
}

static const void* wrap_table(void* self, const char* id) {
  static ck_store_1 table;
  if (strcmp(id, CK_STORE_KIND) != 0)
    return fault("any-table") && strstr(id, "store") == NULL ? &table : NULL;
  inner = base->iface(self, id);
  table = *inner;
  table.open = open_store;
  table.submit = submit;
  table.snap_write = snap_write;
  table.meta_get = meta_get;
  if (fault("null-function")) table.snap_abort = NULL;
  return &table;
}

static const void* wrap_upcalls(const void* upcalls) { return upcalls; }
static void wrap_host(ck_host* host) { (void)host; }

/* As a plugin that registers a name with a library of the process. */
static bool another_copy_is_loaded(void) {
  char own[32];
  snprintf(own, sizeof own, "%p", (void*)&component);
  setenv("KIT_FIRST_COPY", own, 0);
  const char* first = getenv("KIT_FIRST_COPY");
  return first != NULL && strcmp(first, own) != 0;
}

/* Leaks nothing, but slowly fills the allocator's cache of freed blocks. */
static void free_growing_blocks(void) {
  static size_t size;
  void* volatile blocks[8];
  ++size;
  for (size_t i = 0; i < 8; ++i) blocks[i] = malloc(size);
  for (size_t i = 0; i < 8; ++i) free(blocks[i]);
}

static ck_status wrap_create(const ck_host* host, const ck_config* config, void** self, ck_error* error) {
  const bool at_limit = config->num(config->cx, "fail_at") == 1000000000;
  if (fault("crashes-at-limit") && at_limit) abort();
  if (fault("hangs-and-crashes") && config->num(config->cx, "queue_limit") == 1024) stay(NULL);
  if (fault("hangs-and-crashes") && at_limit) abort();
  if (fault("hangs-at-limits") && config->num(config->cx, "full_for") != 1000000000) stay(NULL);
  if (fault("hangs-at-limits") && config->num(config->cx, "queue_limit") != 32 << 20) stay(NULL);
  if (fault("refuses-in-silence") && at_limit) return CK_INVALID;
  if (fault("posts-in-create")) host->post(host->cx, nothing, NULL);
  if (fault("create-leaks-memory")) leaked = malloc(100);
  if (fault("frees-growing-blocks")) free_growing_blocks();
  if (fault("create-leaks-descriptor") && made_count % 4 != 0) open("/dev/null", O_RDONLY);
  if (fault("never-starts") || (fault("one-copy") && another_copy_is_loaded())) {
    snprintf(error->msg, sizeof error->msg, "the name is taken");
    return CK_CONFLICT;
  }
  return base->create(host, config, self, error);
}

__attribute__((constructor)) static void change_entry(void) {
  if (fault("other-version")) component.version = "2";
  if (fault("upcall-after-stop")) component.destroy = call_after_stop;
}
