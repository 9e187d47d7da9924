#include "environment.hpp"

#include <rocksdb/file_system.h>
#include <rocksdb/system_clock.h>
#include <rocksdb/threadpool.h>

#include "padded_wal.hpp"

namespace clusterkit::rocks {

namespace {

struct JoinAndDelete {
  void operator()(rocksdb::ThreadPool* pool) const {
    pool->WaitForJobsAndJoinAllThreads();
    delete pool;
  }
};
using Pool = std::unique_ptr<rocksdb::ThreadPool, JoinAndDelete>;

class OwnEnvironment : public rocksdb::EnvWrapper {
 public:
  OwnEnvironment() : EnvWrapper(Env::Default()) {
    file_system_ = withPaddedWal(rocksdb::FileSystem::Default());
    system_clock_ = rocksdb::SystemClock::Default();
  }
  const char* Name() const override { return "ClusterKitEnv"; }

  void Schedule(void (*job)(void*), void* argument, Priority priority, void*, void (*)(void*)) override {
    (priority == HIGH ? flushes_ : compactions_)->SubmitJob([job, argument] { job(argument); });
  }
  // Jobs need not be removed: a closing database waits for them, and they return at once.
  int UnSchedule(void*, Priority) override { return 0; }

  int GetBackgroundThreads(Priority priority) override { return priority == HIGH || priority == LOW ? 1 : 0; }
  void IncBackgroundThreadsIfNeeded(int, Priority) override {}

 private:
  const Pool flushes_{rocksdb::NewThreadPool(1)}, compactions_{rocksdb::NewThreadPool(1)};
};

}  // namespace

std::unique_ptr<rocksdb::Env> makeEnvironment() { return std::make_unique<OwnEnvironment>(); }

}  // namespace clusterkit::rocks
