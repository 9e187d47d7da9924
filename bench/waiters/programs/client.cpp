// The program of bench/waiting.py for the C++ client. bench/waiters/clients.py describes the commands. An
// exception on any thread ends the program.
#include <sys/resource.h>

#include <chrono>
#include <clusterkit/election.hpp>
#include <clusterkit/lock.hpp>
#include <clusterkit/registration.hpp>
#include <clusterkit/service_watch.hpp>
#include <clusterkit/watch.hpp>
#include <condition_variable>
#include <cstdlib>
#include <deque>
#include <format>
#include <functional>
#include <iostream>
#include <latch>
#include <map>
#include <memory>
#include <mutex>
#include <sstream>
#include <stdexcept>
#include <thread>

namespace clusterkit::bench {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::chrono::hours kMaxWait{1};

template <class Item>
class Channel {
 public:
  void put(Item item) {
    const std::scoped_lock guard(mutex_);
    items_.push_back(std::move(item));
    filled_.notify_one();
  }
  Item take() {
    std::unique_lock guard(mutex_);
    filled_.wait(guard, [this] { return !items_.empty(); });
    Item item = std::move(items_.front());
    items_.pop_front();
    return item;
  }

 private:
  std::mutex mutex_;
  std::condition_variable filled_;
  std::deque<Item> items_;
};

struct Holding {
  Clock::time_point acquiredAt = Clock::now(), releasedAt;
  std::string id;
  std::latch release{1}, queueAgain{1};
};

struct Queue {
  std::shared_ptr<Holding> holder;
  Channel<std::shared_ptr<Holding>> granted;
};

void requireAcquired(bool isAcquired) {
  if (!isAcquired) throw std::runtime_error("a lock was not acquired within an hour");
}

std::string wakeUps() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  return std::to_string(usage.ru_nvcsw);
}

class Program {
 public:
  explicit Program(const char* address) : addresses_{address} {}

  std::string run(const std::string& command, const std::string& first, const std::string& second) {
    if (command == "handover") return handOver(queues_.at(first));
    if (command == "wake-ups") return wakeUps();
    const std::map<std::string_view, std::function<void()>> commands{
        {"watch", [&] { watchService(first); }},
        {"watch-shared", [&] { watchService(first); }},
        {"watch-key", [&] { watchKey(first); }},
        {"lock", [&] { lock(first, second); }},
        {"lock-once", [&] { lockOnce(first); }},
        {"campaign", [&] { campaign(first, second); }},
        {"observe", [&] { observe(first); }},
        {"register",
         [&] {
           registrations_.emplace_back(addresses_, NewService{.name = first, .id = second, .port = 8000});
         }},
        {"await", [&] { await(first, std::stoi(second)); }}};
    commands.at(command)();
    return {};
  }

 private:
  void watchService(const std::string& name) {
    std::thread([this, watch = std::make_unique<ServiceWatch>(addresses_, name)] {
      for (auto known = watch->instances(); known; known = watch->waitForChange(known, kMaxWait))
        seen_.put(std::to_string(known->size()));
    }).detach();
  }

  void watchKey(const std::string& key) {
    Watch watch = Watch::ofKey(addresses_, key);
    watch.next(kMaxWait);
    std::thread([watch = std::move(watch)]() mutable {
      while (watch.next(kMaxWait)) {
      }
    }).detach();
  }

  void lock(const std::string& key, const std::string& id) {
    const auto own = std::make_shared<Lock>(addresses_, key);
    contend(
        queues_[key], id, [own] { return own->acquire(kMaxWait); }, [own] { own->release(); });
  }

  void lockOnce(const std::string& key) {
    Lock& own = locks_.try_emplace(key, addresses_, key).first->second;
    requireAcquired(own.acquire(kMaxWait));
    own.release();
  }

  void campaign(const std::string& key, const std::string& id) {
    const auto own = std::make_shared<Election>(addresses_, key);
    contend(
        queues_[key], id, [own, id] { return own->campaign(id, kMaxWait); }, [own] { own->resign(); });
  }

  void observe(const std::string& key) {
    std::thread([this, observer = Election(addresses_, key).observe()]() mutable {
      while (const auto state = observer.next(kMaxWait)) seen_.put(state->leader ? state->leader->value : "");
    }).detach();
  }

  void await(const std::string& text, int count) {
    while (count > 0) count -= seen_.take() == text ? 1 : 0;
  }

  static void contend(Queue& queue, const std::string& id, const std::function<bool()>& acquire,
                      const std::function<void()>& release) {
    std::thread([&queue, id, acquire, release] {
      for (;;) {
        requireAcquired(acquire());
        const auto own = std::make_shared<Holding>();
        own->id = id;
        queue.granted.put(own);
        own->release.wait();
        own->releasedAt = Clock::now();
        release();
        own->queueAgain.wait();
      }
    }).detach();
  }

  static std::string handOver(Queue& queue) {
    const std::shared_ptr<Holding> old = queue.holder ? queue.holder : queue.granted.take();
    old->release.count_down();
    queue.holder = queue.granted.take();
    old->queueAgain.count_down();
    const std::chrono::duration<double> time = queue.holder->acquiredAt - old->releasedAt;
    return std::format("{} {}", time.count(), queue.holder->id);
  }

  const std::vector<std::string> addresses_;
  Channel<std::string> seen_;
  std::map<std::string, Queue> queues_;
  std::map<std::string, Lock> locks_;
  std::deque<Registration> registrations_;
};

}  // namespace
}  // namespace clusterkit::bench

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: waiting_client HOST:PORT\n";
    return 2;
  }
  clusterkit::bench::Program program(argv[1]);
  for (std::string line; std::getline(std::cin, line);) {
    std::string command, first, second;
    std::istringstream(line) >> command >> first >> second;
    std::cout << "ok " + program.run(command, first, second) + "\n" << std::flush;
  }
  std::_Exit(0);  // The threads still use the program.
}
