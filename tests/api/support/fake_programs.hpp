// A ProgramApi with the real table, in which no time passes. Any thread may use it.
#pragma once

#include <mutex>

#include "api/support/fake_cluster.hpp"
#include "events/programs/program_table.hpp"

namespace clusterkit::http::test {

class FakePrograms final : public ProgramApi {
 public:
  explicit FakePrograms(const Cluster& cluster) : cluster_(cluster) {}

  void reportProgram(ProgramReport report, Callback<ProgramGrant> done) override {
    const std::lock_guard lock(mutex_);
    done(
        ProgramGrant{.isAccepted = table_.report(std::move(report), {}) != ProgramTable::Admission::TooMany});
  }
  void endProgram(std::string name, std::string run, Callback<bool> done) override {
    const std::lock_guard lock(mutex_);
    done(table_.end(name, run, {}));
  }
  void listPrograms(Callback<std::vector<ProgramStatus>> done) override {
    const std::lock_guard lock(mutex_);
    done(table_.statuses(*cluster_.reader.state(), {}, {}));
  }

 private:
  const Cluster& cluster_;
  std::mutex mutex_;
  ProgramTable table_;
};

}  // namespace clusterkit::http::test
