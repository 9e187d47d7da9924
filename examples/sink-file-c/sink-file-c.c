/* A hook sink: appends each event to a file, as one line of JSON. */
#include <clusterkit/sink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static ck_status retry(ck_error* error, const char* what, const char* path) {
  snprintf(error->msg, sizeof error->msg, "%s %s", what, path);
  return error->code = CK_RETRY;
}

/* Only check options here: CK_INVALID stops the node's start. */
static ck_status create(const ck_host* host, const ck_config* config, void** self, ck_error* error) {
  (void)host;
  const char* path = config->str(config->cx, "path");
  *self = malloc(strlen(path) + 1);
  if (!*self) return retry(error, "no memory for", path);
  strcpy(*self, path);
  return CK_OK;
}

/* Reach the target here, and return CK_RETRY while it is unavailable. CK_INVALID makes the event a dead
 * letter, and so does CK_IO. */
static ck_status deliver(void* self, const ck_event* event, ck_error* error) {
  FILE* out = fopen(self, "a");
  if (!out) return retry(error, "cannot write to", self);
  const size_t size = (size_t)event->json.size;
  const int written = fwrite(event->json.data, 1, size, out) == size && fputc('\n', out) != EOF;
  return fclose(out) == 0 && written ? CK_OK : retry(error, "cannot write to", self);
}

static void destroy(void* self) { free(self); }

static const ck_option options[] = {
    {"path", CK_TYPE_PATH, CK_OPTION_REQUIRED, NULL, 0, 0, NULL, "File to append events to"}, {0}};

CK_C_SINK("sink-file-c", "1.0", "Appends each event to a file", options, create, deliver, destroy);
