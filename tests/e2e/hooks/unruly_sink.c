/* A sink that misbehaves as an event's key instructs, and writes all other keys to a file. With ANSWERS_LATER
 * it is of the kind sink/1. */
#define _GNU_SOURCE
#include <clusterkit/sink.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

typedef struct Sink {
  const ck_host* host;
  int file, deaf;
  _Atomic int cancelled;
  char path[512];
} Sink;

static const ck_option options[] = {
    {"path", CK_TYPE_PATH, CK_OPTION_REQUIRED, NULL, 0, 0, NULL, "Gets a line for each event"},
    {"secret", CK_TYPE_SECRET, 0, NULL, 0, 0, NULL, "Is written to the file"},
    {"at", CK_TYPE_ENUM, 0, "ease", 0, 0, "ease|refuse|crash|probe|hang|outage",
     "What goes wrong before any event"},
#ifdef ANSWERS_LATER
    {"subjects", CK_TYPE_STRING, 0, NULL, 0, 0, NULL, "Has the name of a key of the host"},
#endif
    {0}};

static int is(const char* text, const char* word) { return text != NULL && strcmp(text, word) == 0; }

static void crash(void) { raise(SIGSEGV); }

static int overflow(int depth) {
  volatile char frame[4096] = {0};
  frame[0] = (char)depth;
  return depth > 1000000 ? 0 : overflow(depth + 1) + frame[0];
}

__attribute__((constructor)) static void loaded(void) {
  const struct rlimit none = {0, 0};
  setrlimit(RLIMIT_CORE, &none);
  if (getenv("UNRULY_CRASH_AT_LOAD") != NULL) crash();
}

static void* endProcess(void* how) {
  if (is(how, "segv")) crash();
  if (is(how, "abort")) abort();
  if (is(how, "overflow")) overflow(0);
  if (is(how, "exit")) exit(0);
  if (is(how, "_exit")) _exit(0);
  return NULL;
}

static void awaitFile(Sink* sink, const char* ending) {
  char name[600];
  snprintf(name, sizeof name, "%s.%s", sink->path, ending);
  while (access(name, F_OK) != 0 && !sink->cancelled) usleep(2000);
}

static void waste(const char* key) {
  static void* volatile kept;
  if (is(key, "leak")) kept = memset(malloc(256u << 20), 1, 256u << 20);
  for (int i = 0; is(key, "files") && i < 100; ++i) open("/dev/null", O_RDONLY);
  for (int i = 0; is(key, "flood") && i < 100000; ++i) printf("%d \xff\x1b[2J\n", i);
  if (is(key, "garbage")) dprintf(3, "this is no frame");
  if (is(key, "close")) close(3);
  while (is(key, "hang") || is(key, "leak") || is(key, "files") || is(key, "garbage")) pause();
  (void)kept;
}

/* A process in a session of its own, whose parent has gone. */
static void leaveOrphan(Sink* sink) {
  if (fork() != 0) return;
  setsid();
  if (fork() != 0) _exit(0);
  dprintf(sink->file, "orphan=%d\n", getpid());
  sleep(300);
  _exit(0);
}

/* A child, a grandchild and a great-grandchild. Each has a session of its own, and a parent that lives. */
static void leaveFamily(Sink* sink) {
  if (fork() != 0) return;
  for (int generation = 1; generation <= 3; ++generation) {
    setsid();
    dprintf(sink->file, "generation%d=%d\n", generation, getpid());
    if (generation == 3 || fork() != 0) break;
  }
  sleep(300);
  _exit(0);
}

static ck_status deliver(void* self, const ck_event* event, ck_error* error) {
  Sink* sink = self;
  const char* key = event->subject;
  pthread_t thread;
  if (strncmp(key, "held-", 5) == 0) {
    key += 5;
    awaitFile(sink, key);
    if (sink->cancelled) return CK_CANCELLED;
  }
  if (strncmp(key, "thread-", 7) == 0 && pthread_create(&thread, NULL, endProcess, (void*)(key + 7)) == 0)
    pthread_join(thread, NULL);
  endProcess((void*)key);
  waste(key);
  if (is(key, "once") && event->attempt == 1) crash();
  if (is(key, "orphan")) leaveOrphan(sink);
  if (is(key, "family")) leaveFamily(sink);
  if (is(key, "print")) printf("printed by the plugin\n");
  if (is(key, "later")) {
    snprintf(error->msg, sizeof error->msg, "not now");
    error->retry_after_ms = 3600 * 1000;
    return CK_RETRY;
  }
  const ck_field field = {"key", {(const uint8_t*)key, strlen(key)}};
  sink->host->log(sink->host->cx, CK_LOG_INFO, "unruly_took", &field, 1);
  sink->host->metric(sink->host->cx, "taken_total", CK_METRIC_COUNTER, 1);
  const int inTime = event->deadline > sink->host->now(sink->host->cx) && event->json.data[0] == '{';
  dprintf(sink->file, "%s %u%s\n", key, event->attempt, inTime ? "" : " late");
  return CK_OK;
}

static ck_status create(const ck_host* host, const ck_config* config, void** self, ck_error* error) {
  const char* at = config->str(config->cx, "at");
  if (is(at, "crash")) crash();
  if (is(at, "refuse")) {
    snprintf(error->msg, sizeof error->msg, "it will not");
    return CK_INVALID;
  }
  if (is(at, "outage") && access(config->str(config->cx, "path"), F_OK) != 0) {
    snprintf(error->msg, sizeof error->msg, "connection refused");
    return CK_UNAVAILABLE;
  }
  Sink* sink = *self = calloc(1, sizeof *sink);
  sink->host = host;
  sink->deaf = is(at, "probe");
  snprintf(sink->path, sizeof sink->path, "%s", config->str(config->cx, "path"));
  sink->file = open(sink->path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  while (is(at, "hang") && dprintf(sink->file, "hangs\n") > 0) pause();
  const char* secret = config->str(config->cx, "secret");
  if (secret != NULL) dprintf(sink->file, "secret=%s\n", secret);
  const char* subjects = config->str(config->cx, "subjects");
  if (subjects != NULL) dprintf(sink->file, "subjects=%s\n", subjects);
  return CK_OK;
}

static void destroy(void* self) {
  Sink* sink = self;
  if (sink->cancelled) dprintf(sink->file, "ended in order\n");
  close(sink->file);
  free(sink);
}

static void cancel(void* self) { ((Sink*)self)->cancelled = 1; }

#ifdef ANSWERS_LATER
#define ID "unruly-async"
#define KIND CK_SINK_KIND

static ck_status start(void* self, ck_error* error) {
  (void)self, (void)error;
  return CK_OK;
}

static ck_status deliverBatch(void* self, const ck_event* events, uint64_t count, uint64_t batch) {
  const ck_host* host = ((Sink*)self)->host;
  const ck_sink_host_1* upcalls = host->iface(host->cx, CK_SINK_HOST);
  ck_error error = {.size = sizeof error};
  if (deliver(self, events, &error) == CK_OK)
    upcalls->ack(host->cx, batch, events[count - 1].seq);
  else
    upcalls->nack(host->cx, batch, events->seq, CK_NACK_RETRY, &error);
  return CK_OK;
}

static ck_status probe(void* self, ck_error* error) {
  snprintf(error->msg, sizeof error->msg, "nobody listens");
  return ((Sink*)self)->deaf ? CK_UNAVAILABLE : CK_OK;
}

static void stop(void* self, uint64_t deadline, ck_token token) {
  const ck_host* host = ((Sink*)self)->host;
  const ck_result result = {.size = sizeof result};
  (void)deadline;
  cancel(self);
  host->complete(host->cx, token, &result);
}

static const ck_sink_1 table = {sizeof table, 0, start, deliverBatch, probe, stop};
#else
#define ID "unruly"
#define KIND CK_SINK_SIMPLE_KIND
static const ck_sink_simple_1 table = {sizeof table, 0, deliver, cancel};
#endif

static const void* iface(void* self, const char* wanted) {
  (void)self;
  return is(wanted, KIND) ? &table : NULL;
}

CK_LIBRARY_NOTE(ID, "1.2.3", 0);
CK_COMPONENT_NOTE(KIND, ID, "1.2.3", "Misbehaves", CK_COMPONENT_CONCURRENT);
static const ck_component component = {
    sizeof component, CK_COMPONENT_CONCURRENT, KIND, ID,     "Misbehaves", "1.2.3",
    options,          sizeof(ck_option),       0,    create, iface,        destroy};
static const ck_component* const components[] = {&component, NULL};
CK_EXPORT_ENTRY clusterkit_plugin_v1 = {sizeof(ck_entry), CK_ABI_MAJOR, CK_ABI_MINOR, 0, 0, 0, ID,
                                        "1.2.3",          components};
