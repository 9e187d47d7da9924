// Parses and checks the journal of a group's workers. Times are nanoseconds of the machine's monotonic clock.
//
//   held PARTITION EPOCH RUN FROM UNTIL   the work ran within its lease, or sent a fenced write at UNTIL that
//                                         was applied
//   checkpoint PARTITION EPOCH VERSION    this version of the checkpoint was written with this epoch
//   fenced PARTITION EPOCH                a write was refused
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace clusterkit::test {

class WorkerJournal {
 public:
  void add(const std::string& line);

  // Returns the violations: two holders at once, an epoch that does not rise, a checkpoint that goes back,
  // and any line of another format.
  std::vector<std::string> wrong() const;
  // Returns how many partitions were held after this time.
  std::size_t heldAfter(std::int64_t time) const;
  std::string figures() const;
  std::size_t checkpoints() const;

 private:
  struct Hold {
    std::int64_t from = 0;
    std::uint64_t epoch = 0;
    std::string run;
    friend auto operator<=>(const Hold&, const Hold&) = default;
  };
  struct Partition {
    std::map<Hold, std::int64_t> holds;                  // until when
    std::map<std::uint64_t, std::uint64_t> checkpoints;  // the epoch, by version
  };

  static void judge(const std::string& name, const Partition& partition, std::vector<std::string>& wrong);

  std::map<std::string, Partition> partitions_;
  std::vector<std::string> strange_;
  std::size_t fenced_ = 0;
};

}  // namespace clusterkit::test
