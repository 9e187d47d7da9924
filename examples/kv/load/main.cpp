// kv-load MODE FIRST-PORT NODES [keys] reads and writes steadily, and verifies the responses. Each input line
// starts a row of the table. At the end of the input, all keys are read once more. See ../README.md.
#include <Poco/Exception.h>

#include <unistd.h>

#include <array>
#include <atomic>
#include <charconv>
#include <csignal>
#include <functional>
#include <iostream>
#include <random>
#include <thread>

#include "client.hpp"
#include "judge.hpp"

namespace {

using namespace std::chrono_literals;
using Clock = Judge::Clock;

constexpr std::size_t kWriters = 4, kReaders = 8;
constexpr auto kPause = 40ms;        // of each thread between two requests: 100 writes and 200 reads a second
constexpr auto kMaxRunTime = 30min;  // for the load, whatever the input does
constexpr auto kLastReads = 60s;

struct Arguments {
  std::string mode;
  int firstPort = 0, nodes = 0, keys = 1000;
};

std::optional<Arguments> read(int argc, char** argv) {
  if (argc < 4 || argc > 5) return std::nullopt;
  Arguments arguments{.mode = argv[1]};
  const auto number = [](std::string_view text, int least, int most, int& result) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), result);
    return error == std::errc() && end == text.data() + text.size() && result >= least && result <= most;
  };
  const bool known = arguments.mode == "sync" || arguments.mode == "async" || arguments.mode == "server";
  const bool good = number(argv[2], 1, 60'000, arguments.firstPort) &&
                    number(argv[3], 1, 99, arguments.nodes) &&
                    (argc < 5 || number(argv[4], 10, 100'000, arguments.keys));
  return known && good ? std::optional(arguments) : std::nullopt;
}

class Load {
 public:
  explicit Load(const Arguments& arguments)
      : arguments_(arguments), keys_(static_cast<std::size_t>(arguments.keys)), judge_(keys_) {
    for (std::size_t i = 0; i < kWriters; ++i) threads_.emplace_back([this, i] { write(i); });
    for (std::size_t i = 0; i < kReaders; ++i) threads_.emplace_back([this, i] { read(i); });
  }

  Judge& judge() { return judge_; }

  void end() {
    ends_ = true;
    for (std::thread& thread : threads_) thread.join();
    judge_.begin("at the end");
    const auto client = makeClient(0);
    const auto until = Clock::now() + kLastReads;
    for (std::size_t key = 0; key < keys_; ++key) {
      bool responded = false;
      while (!responded && Clock::now() < until)
        responded = attempt([&] { judge_.last(key, numberOf(client->get(nameOf(key)))); });
      if (!responded) judge_.last(key, std::nullopt);
    }
  }

 private:
  // Every run has its own keys: its numbers begin with 1.
  std::string nameOf(std::size_t key) const {
    return "load-" + std::to_string(getpid()) + "-" + std::to_string(key);
  }
  static std::optional<std::uint64_t> numberOf(const std::optional<std::string>& value) {
    return value ? std::optional(std::stoull(*value)) : std::nullopt;
  }

  std::unique_ptr<Client> makeClient(std::size_t number) const {
    const bool asksOwners = arguments_.mode == "sync";
    std::vector<std::string> addresses;  // a server is at its node's port + 1000
    for (int i = 0; i < arguments_.nodes; ++i)
      addresses.push_back("127.0.0.1:" + std::to_string(arguments_.firstPort + i + (asksOwners ? 0 : 1000)));
    return asksOwners ? makeOwnersClient(addresses) : makeServerClient(addresses, number);
  }

  bool goesOn() const { return !ends_ && Clock::now() < limit_; }

  // False: it failed, which is counted.
  bool attempt(const std::function<void()>& request) {
    try {
      request();
      return true;
    } catch (const Poco::Exception& error) {
      judge_.failed(error.displayText());
    } catch (const std::exception& error) {
      judge_.failed(error.what());
    }
    std::this_thread::sleep_for(kPause);
    return false;
  }

  // Each key has one writer. A write without a response is repeated, so that it cannot overtake a later
  // write.
  void write(std::size_t writer) {
    const auto client = makeClient(writer);
    for (std::uint64_t number = 1; goesOn(); ++number) {
      for (std::size_t key = writer; key < keys_ && goesOn(); key += kWriters) {
        writing_[writer] = key;
        const auto begin = Clock::now();
        const auto request = [&] {
          client->set(nameOf(key), std::to_string(number));
          judge_.acknowledged(key, number, Clock::now() - begin);
        };
        while (!attempt(request) && goesOn()) {
        }
        if (number > 1) std::this_thread::sleep_until(begin + kPause);
      }
      if (number == 1 && ++filled_ == kWriters) std::cout << "all keys are written" << std::endl;
    }
  }

  // Half of the reads are of keys that are being written.
  void read(std::size_t reader) {
    const auto client = makeClient(reader);
    std::minstd_rand random(static_cast<unsigned>(reader + 1));
    while (goesOn()) {
      const auto begin = Clock::now();
      const std::size_t key = random() % 2 == 0 ? writing_[random() % kWriters].load() : random() % keys_;
      const std::uint64_t atLeast = judge_.known(key);
      attempt([&] { judge_.returned(key, atLeast, numberOf(client->get(nameOf(key)))); });
      std::this_thread::sleep_until(begin + kPause);
    }
  }

  const Arguments arguments_;
  const std::size_t keys_;
  const Clock::time_point limit_ = Clock::now() + kMaxRunTime;
  Judge judge_;
  std::atomic<bool> ends_{false};
  std::atomic<std::size_t> filled_{0};  // writers that have written each of their keys once
  std::array<std::atomic<std::size_t>, kWriters> writing_{};
  std::vector<std::thread> threads_;
};

}  // namespace

int main(int argc, char** argv) {
  try {
    const auto arguments = read(argc, argv);
    if (!arguments) {
      std::cerr << "usage: kv-load sync|async|server FIRST-PORT NODES [keys]; allowed: ports 1 to 60000, 1 "
                   "to 99 nodes, "
                   "10 to 100000 keys\n";
      return 2;
    }
    std::signal(SIGPIPE, SIG_IGN);  // a server that is gone is an error of its connection only
    Load load(*arguments);
    for (std::string step; std::getline(std::cin, step);) load.judge().begin(step);
    load.end();
    load.judge().print();
    // With async a read may miss for a moment what is there in the end.
    const bool isGood =
        arguments->mode == "async" ? load.judge().lostInTheEnd() == 0 : load.judge().foundNothing();
    return isGood ? 0 : 1;
  } catch (const std::exception& error) {
    std::cerr << "kv-load: " << error.what() << "\n";
    return 1;
  }
}
