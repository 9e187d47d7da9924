#include "cli/kit/sink/test_event.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <clusterkit/plugin.hpp>
#include <new>
#include <system_error>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "cli/kit/harness/trial.hpp"

namespace clusterkit::kit {
namespace {

constexpr std::int64_t kEventTime = 1'767'225'600'000'000'000;
constexpr const char* kEventTimestamp = "2026-01-01T00:00:00.000000000Z";

std::string idOf(std::uint64_t seq) {
  std::string id(16, '\xc4');
  for (std::size_t i = 0; i < 8; ++i) id[15 - i] = static_cast<char>(seq >> (8 * i));
  return id;
}

void addNode(JsonText& json, std::uint64_t seq, const std::string& address) {
  json.key("node").beginObject().field("id", TestEvent::subjectOf(seq)).field("ip", address);
  json.field("name", "check").field("status", "active").field("zone", "").key("weight").number(1);
  json.key("incarnation").number(1).field("last_seen_at", kEventTimestamp).endObject();
  json.key("cluster_size").number(3).flag("is_bootstrap", false);
}

void addService(JsonText& json, const std::string& address) {
  const std::size_t colon = address.rfind(':');
  json.field("service", kTestService).field("service_id", kTestNodeId).field("node", kTestNodeId);
  json.field("change", "registered").flag("passing", true).field("address", address.substr(0, colon));
  json.key("port").raw(address.substr(colon + 1)).key("tags").raw("[]").key("meta").raw("{}");
  json.field("status", "passing");
}

struct EventTexts {
  std::string subject, json;
};

EventTexts textsOf(const TestEvent::Plan& plan, const std::string& address) {
  JsonText json;
  json.beginObject().field("seq", plan.seq).field("type", plan.type).field("id", hexOfBytes(idOf(plan.seq)));
  json.field("index", plan.seq).key("epoch").number(1).field("timestamp", kEventTimestamp);
  std::string subject;
  if (plan.type == "sink_start") {
    subject = kTestNodeId;
    json.field("node_id", kTestNodeId);
  } else if (plan.type == "gap") {
    json.field("from_seq", plan.seq).field("to_seq", plan.seq);
  } else if (plan.type == "service_change") {
    subject = kTestService;
    addService(json, address);
  } else {
    subject = TestEvent::subjectOf(plan.seq);
    addNode(json, plan.seq, address);
  }
  if (!plan.note.empty()) json.field("note", plan.note);
  return {subject, json.endObject().take()};
}

}  // namespace

std::string TestEvent::subjectOf(std::uint64_t seq) { return "check-" + std::to_string(seq) + "-node"; }

TestEvent::TestEvent(const Plan& plan, const std::string& nodeAddress) {
  const auto [subject, json] = textsOf(plan, nodeAddress);
  const std::string texts = plan.type + '\0' + subject + '\0';
  const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  const std::size_t readable = (sizeof(ck_event) + texts.size() + json.size() + page - 1) / page * page;
  size_ = readable + page;
  void* mapped = ::mmap(nullptr, size_, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (mapped == MAP_FAILED) throw std::system_error(errno, std::generic_category(), "mmap");
  memory_ = static_cast<char*>(mapped);
  char *type = memory_ + sizeof(ck_event), *line = memory_ + readable - json.size();
  texts.copy(type, texts.size());
  json.copy(line, json.size());
  auto* event = new (memory_) ck_event{sizeof(ck_event),
                                       plan.attempt,
                                       plan.seq,
                                       plan.seq,
                                       1,
                                       {},
                                       type,
                                       type + plan.type.size() + 1,
                                       kEventTime,
                                       span({line, json.size()}),
                                       plan.deadline};
  idOf(plan.seq).copy(reinterpret_cast<char*>(event->id), sizeof event->id);
  abi_ = event;
  ::mprotect(memory_ + readable, page, PROT_NONE);
}

TestEvent::~TestEvent() { ::munmap(memory_, size_); }

void TestEvent::revoke() { ::mprotect(memory_, size_, PROT_NONE); }

}  // namespace clusterkit::kit
