#include "node/machine_metrics.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <chrono>
#include <ctime>
#include <fstream>
#include <system_error>

#include "base/version.hpp"

namespace clusterkit {
namespace {

using Type = MetricFamily::Type;

double residentBytes() {
  std::uint64_t total = 0, resident = 0;  // pages
  std::ifstream("/proc/self/statm") >> total >> resident;
  return static_cast<double>(resident) * static_cast<double>(::sysconf(_SC_PAGESIZE));
}

// The count excludes the descriptor with which the directory itself is read.
double openFiles() {
  std::error_code fault;
  const std::filesystem::directory_iterator all("/proc/self/fd", fault);
  return fault ? 0 : static_cast<double>(std::distance(begin(all), end(all)) - 1);
}

double mostOpenFiles() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? static_cast<double>(limit.rlim_cur) : 0;
}

}  // namespace

std::vector<MetricFamily> machineMetrics(const std::optional<std::filesystem::space_info>& disk,
                                         std::uint64_t droppedLogLines) {
  std::vector<MetricFamily> all;
  const auto add = [&all](const char* name, const char* help, Type type, double value) {
    all.push_back({name, help, type, {{{}, value, 0, {}}}});
  };
  all.push_back({"clusterkit_build_info",
                 "Always 1; the label has this node's version.",
                 Type::Gauge,
                 {{{{"version", kVersion}}, 1, 0, {}}}});
  add("clusterkit_clock_seconds", "This node's clock, as Unix time.", Type::Gauge,
      std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()).count());
  add("clusterkit_log_dropped_lines_total",
      "Log lines that were dropped because the output was blocked or failed.", Type::Counter,
      static_cast<double>(droppedLogLines));
  if (disk) {
    add("clusterkit_disk_size_bytes", "Size of the file system that holds the data directory.", Type::Gauge,
        static_cast<double>(disk->capacity));
    add("clusterkit_disk_free_bytes", "Free space on the file system that holds the data directory.",
        Type::Gauge, static_cast<double>(disk->available));
  }
  // These are the standard names of Prometheus' client libraries.
  add("process_cpu_seconds_total", "CPU time used by the process.", Type::Counter,
      static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
  add("process_resident_memory_bytes", "Memory of the process.", Type::Gauge, residentBytes());
  add("process_open_fds", "Open files and sockets.", Type::Gauge, openFiles());
  add("process_max_fds", "Limit on open files and sockets.", Type::Gauge, mostOpenFiles());
  return all;
}

}  // namespace clusterkit
