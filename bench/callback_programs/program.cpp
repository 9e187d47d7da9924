// The embedded node of bench/callbacks.py, which describes its input and output. It takes the daemon's --set
// flags.
#include <chrono>
#include <clusterkit/node.hpp>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <map>
#include <string>
#include <thread>
#include <vector>

namespace {

constexpr std::size_t kKeyCount = 1024, kRounds = 15, kCalls = 20 * kKeyCount;

// One write keeps the lines of several threads apart.
void say(const std::string& line) { std::cerr << line + "\n"; }

void sayEnded(const std::string& callback) {
  const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
  say(callback + " " + std::to_string(now.count()));
}

template <class Function>
void timeFunction(const std::string& label, const std::vector<std::string>& keys, Function function) {
  const auto start = std::chrono::steady_clock::now();
  for (std::size_t call = 0; call < kCalls; ++call) function(keys[call % kKeyCount]);
  const std::chrono::duration<double, std::nano> elapsed = std::chrono::steady_clock::now() - start;
  say("time " + label + " " + std::to_string(elapsed.count() / kCalls));
}

void timeLookups(const clusterkit::Node& node) {
  std::map<std::string, std::vector<std::string>> keys;
  for (long number = 10'000'000'000; keys["local"].size() < kKeyCount || keys["remote"].size() < kKeyCount;
       ++number) {
    const std::string key = "user:" + std::to_string(number);
    keys[node.route(key).isLocal ? "local" : "remote"].push_back(key);
  }
  for (std::size_t round = 0; round < kRounds; ++round)
    for (const auto& [kind, some] : keys) {
      timeFunction(kind + " route", some, [&](const std::string& key) { return node.route(key); });
      timeFunction(kind + " getPartition", some,
                   [&](const std::string& key) { return node.getPartition(key); });
    }
  say("timed");
}

clusterkit::NodeOptions parseFlags(int argc, char** argv) {
  clusterkit::NodeOptions options;
  for (int i = 2; i < argc; i += 2) {
    const std::string setting = argv[i];
    options.settings[setting.substr(0, setting.find('='))] = setting.substr(setting.find('=') + 1);
  }
  options.nodeId = options.settings.extract("node.id").mapped();
  options.httpListen = options.settings.extract("http.listen").mapped();
  return options;
}

}  // namespace

int main(int argc, char** argv) try {
  const char* milliseconds = std::getenv("MERGE_MS");
  if (milliseconds == nullptr) throw std::runtime_error("MERGE_MS is not set");
  sigset_t requests;
  sigemptyset(&requests);
  sigaddset(&requests, SIGUSR1);
  pthread_sigmask(SIG_BLOCK, &requests, nullptr);
  clusterkit::Node node(parseFlags(argc, argv));
  node.shard({.service = "store",
              .merge =
                  [delay = std::chrono::milliseconds(std::stoi(milliseconds))](const auto&...) {
                    std::this_thread::sleep_for(delay);
                    sayEnded("merge");
                  },
              .drop = [](const auto&...) { sayEnded("drop"); }});
  node.start();
  for (int signal = 0; sigwait(&requests, &signal) == 0;) timeLookups(node);
} catch (const std::exception& error) {
  say(error.what());
  return 1;
}
