/* Faults of a store. Where it is DETERMINISTIC it also lists the names that it was given. */
#include <clusterkit/store.h>
#include <clusterkit/store_names.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "wrapper.h"

static const ck_store_1* inner;
static const ck_store_host_1* host;
static const char* (*option_text)(void* cx, const char* name);
static _Atomic uint64_t last_seq, open_token;
static char names[16][256]; /* of the newest instance */

static char page_file[4200];

/* Overwrites a page in place, as if a disk wrote it whole or not at all. */
static void write_page(uint64_t fill) {
  char page[4096];
  memset(page, (int)(fill % 255) + 1, sizeof page);
  const int file = open(page_file, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (write(file, page, sizeof page) == (ssize_t)sizeof page) fsync(file);
  close(file);
}

/* Creates the page in a directory that is never synced. Returns 0 if the directory has no intact page. */
static int open_page(const char* data_dir) {
  char page[4096];
  snprintf(page_file, sizeof page_file, "%s/pages", data_dir);
  const int is_new = mkdir(page_file, 0700) == 0;
  snprintf(page_file, sizeof page_file, "%s/pages/page", data_dir);
  if (is_new) write_page(0);
  const int file = open(page_file, O_RDONLY | O_CLOEXEC);
  const ssize_t size = read(file, page, sizeof page);
  close(file);
  return size == (ssize_t)sizeof page && memcmp(page, page + 1, sizeof page - 1) == 0;
}

static int was_opened_before(const char* data_dir) {
  snprintf(page_file, sizeof page_file, "%s/opened", data_dir);
  if (access(page_file, F_OK) == 0) return 1;
  write_page(0);
  return 0;
}

static void note_names(const ck_store_batch* batch) {
  for (uint64_t at = 0; at < batch->meta_count; ++at) {
    const ck_named_value* value = &batch->meta[at];
    size_t vacant = 0;
    for (size_t i = 0; i < 16; ++i) {
      if (strcmp(names[i], value->name) == 0) names[i][0] = '\0';
      if (names[i][0] == '\0') vacant = i;
    }
    if (value->value.data != NULL || fault("lists-deleted")) strcpy(names[vacant], value->name);
  }
}

static void list(void* self, ck_token token) {
  static char listed[sizeof names];
  size_t size = 0;
  for (size_t i = 0; i < 16; ++i)
    if (names[i][0] != '\0') size += strlen(strcpy(listed + size, names[i])) + 1;
  const ck_result result = {.size = sizeof result,
                            .payload_take = {.data = (const uint8_t*)listed, .size = size}};
  real.complete(cx_of(self), token, &result);
}

static ck_status submit(void* self, const ck_store_batch* given, uint64_t seq) {
  ck_store_batch batch = *given;
  ck_hard_state hard = {0, 0, 0};
  if (batch.hard != NULL && fault("drops-vote")) {
    hard = (ck_hard_state){batch.hard->term, 0, batch.hard->commit};
    batch.hard = &hard;
  }
  if (fault("fragile-page")) write_page(seq);
  if (fault("crashes-at-batch-8") && seq == 8) abort();
  if (fault("crashes-at-truncation") && batch.truncate_from != 0) abort();
  if (fault("crashes-at-truncation") && batch.entry_count == 3) return CK_IO;
  if (fault("drops-hard-state")) batch.hard = NULL;
  if (fault("forgets-truncation") && batch.entry_count == 0) batch.truncate_from = 0;
  if (fault("forgets-compaction") && batch.compact_to < 5) batch.compact_to = 0;
  if (fault("never-deletes") && batch.meta_count > 0 && batch.meta[0].value.data == NULL)
    batch.meta_count = 0;
  if (fault("loses-late-values") && seq > 60) batch.meta_count = 0;
  const uint64_t before = atomic_exchange(&last_seq, seq);
  if (fault("durable-before-written")) host->durable(cx_of(self), seq, NULL);
  const ck_status status = inner->submit(self, &batch, seq);
  if (status == CK_OK) note_names(&batch);
  if (status != CK_OK) last_seq = before;
  if (status == CK_NO_SPACE && fault("full-is-fatal")) real.fatal(cx_of(self), NULL);
  return status == CK_INVALID && batch.entry_count > 0 && fault("takes-gaps") ? CK_OK : status;
}

static int page_is_damaged;

static void open_store(void* self, ck_token token) {
  if (page_is_damaged) {
    static int refusals; /* The kit lists equal reasons only once. */
    ck_result result = {.size = sizeof result, .status = CK_CORRUPT, .error.code = CK_CORRUPT};
    snprintf(result.error.msg, sizeof result.error.msg, "refusal %d", ++refusals);
    real.complete(cx_of(self), token, &result);
    return;
  }
  open_token = token;
  inner->open(self, token);
}

static void read_log(void* self, uint64_t lo, uint64_t hi, uint64_t max_bytes, ck_token token) {
  inner->read(self, lo, hi, fault("ignores-max-bytes") ? UINT32_MAX : max_bytes, token);
}

static ck_status term_at(void* self, uint64_t index, uint64_t* term) {
  const ck_status status = inner->term_at(self, index, term);
  if (status == CK_OK && fault("wrong-term")) ++*term;
  return status;
}

static ck_status snap_create(void* self, const ck_snap_meta* given, uint64_t* handle) {
  ck_snap_meta meta = *given;
  if (fault("ignores-checksum")) meta.checksum = 0;
  return inner->snap_create(self, &meta, handle);
}

static void durable(void* cx, uint64_t seq, const ck_error* error) {
  if (fault("durable-before-written")) return;
  if (error != NULL && fault("swallows-errors"))
    host->durable(cx, last_seq, NULL);
  else
    host->durable(cx, seq, error);
}

static void writable(void* cx) {
  if (!fault("never-writable")) host->writable(cx);
}

static void fatal(void* cx, const ck_error* why) {
  if (!fault("swallows-errors") && !fault("never-fatal")) real.fatal(cx, why);
}

static ck_status complete(void* cx, ck_token token, const ck_result* given) {
  ck_result result = *given;
  if (result.status == CK_STALE && fault("takes-stale-snapshot")) result.status = CK_OK;
  if (result.status == CK_CONFLICT && fault("hides-conflict")) result.status = CK_IO;
  if (result.status == CK_OK && token == open_token && fault("hides-damage"))
    ((ck_store_image*)(uintptr_t)result.payload_take.data)->flags = 0;
  return real.complete(cx, token, &result);
}

static const void* wrap_table(void* self, const char* id) {
  static const ck_store_names_1 lister = {sizeof lister, 0, list};
  static ck_store_1 table;
  if (strcmp(id, CK_STORE_NAMES) == 0) return FLAGS == CK_COMPONENT_DETERMINISTIC ? &lister : NULL;
  if (strcmp(id, CK_STORE_KIND) != 0) return base->iface(self, id);
  inner = base->iface(self, id);
  table = *inner;
  table.open = open_store;
  table.submit = submit;
  table.read = read_log;
  table.term_at = term_at;
  table.snap_create = snap_create;
  return &table;
}

static const void* wrap_upcalls(const void* upcalls) {
  static const ck_store_host_1 table = {sizeof table, 0, durable, writable};
  if (host == NULL) host = upcalls;
  return &table;
}

static void wrap_host(ck_host* wrapped) {
  wrapped->complete = complete;
  wrapped->fatal = fatal;
}

static const char* without_syncs(void* cx, const char* name) {
  return strcmp(name, "synchronous") == 0 ? "normal" : option_text(cx, name);
}

static ck_status wrap_create(const ck_host* wrapped, const ck_config* given, void** self, ck_error* error) {
  ck_config config = *given;
  option_text = given->str;
  if (fault("never-syncs")) config.str = without_syncs;
  page_is_damaged = fault("fragile-page") && !open_page(given->data_dir);
  if (fault("refuses-old-data")) page_is_damaged = was_opened_before(given->data_dir);
  if (fault("crashes-on-old-data") && was_opened_before(given->data_dir)) abort();
  memset(names, 0, sizeof names);
  return base->create(wrapped, &config, self, error);
}
