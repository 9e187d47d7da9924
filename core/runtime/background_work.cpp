#include "runtime/background_work.hpp"

namespace clusterkit {

void BackgroundWork::run(Task work, Task done) {
  // The job is shared because workers that refuse a task do not give it back.
  const auto job = std::make_shared<std::pair<Task, Task>>(std::move(work), std::move(done));
  const auto runJob = [job, sender = mailbox_.sender()] {
    job->first();
    job->first.reset();
    if (job->second) sender.post(std::move(job->second));
  };
  if (workers_ == nullptr || !workers_->tryRun(runJob)) loop_.post(runJob);
}

}  // namespace clusterkit
