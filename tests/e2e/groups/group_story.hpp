// Workers of the group "mail" beside real nodes.
#pragma once

#include <Poco/JSON/Array.h>
#include <gmock/gmock.h>
#include <signal.h>

#include <algorithm>
#include <atomic>
#include <clusterkit/worker.hpp>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {

class GroupStory : public testing::Test {
 protected:
  using Words = std::vector<std::string>;
  using Shares = std::map<std::string, int>;

  // This script writes one line, and "TWO HOLDERS" if another process works on its partition.
  static constexpr const char* kAlone =
      "exec 9>>$DIR/$CLUSTERKIT_PARTITION; flock -n 9 || echo TWO HOLDERS; "
      "echo $CLUSTERKIT_GROUP $CLUSTERKIT_WORKER $CLUSTERKIT_PARTITION $CLUSTERKIT_EPOCH; exec sleep 1000";

  TestNode& startOne() {
    TestNode& node = cluster_.addStarted();
    EXPECT_TRUE(eventually([&] { return node.ready(); }));
    return node;
  }

  // Starts `clusterkit work` with `script` in a shell. Its standard output and error go to the file `name`.
  Process work(const TestNode& asked, const std::string& name, const Words& options,
               const std::string& script = kAlone) const {
    Words words{cliPath(), "--address", asked.address(), "work", "mail"};
    words.insert(words.end(), options.begin(), options.end());
    words.insert(words.end(), {"--", "/bin/sh", "-c", script});
    return Process({words, fileOf(name), {{"DIR", cluster_.folder()}, {"CLI", cliPath()}}});
  }
  std::filesystem::path fileOf(const std::string& name) const { return cluster_.folder() / name; }
  // Returns the content of the file, without the CLI's lines about gained and lost partitions.
  std::string outputOf(const std::string& name) const {
    std::istringstream all(readFile(fileOf(name)));
    std::string output;
    for (std::string line; std::getline(all, line);)
      if (!line.starts_with("clusterkit: gained ") && !line.starts_with("clusterkit: lost "))
        output += all.eof() ? line : line + '\n';
    return output;
  }
  bool says(const std::string& name, const std::string& text) const {
    return eventually([&] { return outputOf(name).find(text) != std::string::npos; });
  }
  long linesOf(const std::string& name) const { return std::ranges::count(outputOf(name), '\n'); }
  bool writes(const std::string& name, long lines) const {
    return eventually([&] { return linesOf(name) >= lines; });
  }
  // Returns whether the process is running whose id is the first word of the file.
  bool processRuns(const std::string& name) const { return ::kill(std::stoi(outputOf(name)), 0) == 0; }

  // Returns "WORKER EPOCH" for each partition that is held.
  static std::map<std::string, std::string> holders(const TestNode& node) {
    std::map<std::string, std::string> all;
    const Poco::JSON::Array::Ptr partitions = node.json("/v1/groups/mail")->getArray("partitions");
    for (unsigned i = 0; !partitions.isNull() && i < partitions->size(); ++i) {
      const auto text = [one = partitions->getObject(i)](const char* name) {
        return one->get(name).toString();
      };
      if (text("state") == "held") all[text("partition")] = text("worker") + " " + text("epoch");
    }
    return all;
  }
  static bool spreads(const TestNode& node, const Shares& wanted) {
    return eventually([&] {
      Shares shares;
      for (const auto& [partition, holder] : holders(node)) ++shares[holder.substr(0, holder.find(' '))];
      return shares == wanted;
    });
  }

  // Returns the options of a C++ worker that counts its callbacks.
  WorkerOptions counting(const std::string& id, std::uint32_t partitions, Duration ttl = 10s) {
    return {.partitions = partitions,
            .id = id,
            .ttl = ttl,
            .gained = [this](const Grant&) { ++gained_; },
            .lost = [this](const Grant&) { ++lost_; }};
  }
  template <class Call>
  static std::string codeOf(Call call) {
    try {
      call();
    } catch (const ClientError& error) {
      return error.code();
    }
    return "";
  }

  TestCluster cluster_;
  std::atomic<int> gained_ = 0, lost_ = 0;
};

}  // namespace clusterkit::test
