// Asks the seeds, one after the other and for ever, to be taken into their cluster, or finds that there is none and that
// this node has to found it. On a thread of its own, because asking blocks; told to stop, it ends at once, whatever a
// seed does.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "join/formation.hpp"
#include "join/peer_client.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

class Joiner {
 public:
  struct Request {
    std::vector<std::string> seeds;
    std::string body;  // of POST /join
    Asker self;
    bool mayFound = false;
    // If this is set, the node joins only a cluster that already lists this id, and otherwise bootstraps.
    NodeId formerId = {};
    std::string tokenFile = {};  // See cluster.join_token_file.
  };
  // On the joiner's thread. One of the first two ends it.
  struct Answers {
    std::function<void(JoinAcceptance)> joined;
    std::function<void()> founds;
    std::function<void(const std::string& why)> waits;  // each time that the reason has changed
    // This gets the seed that is to bootstrap the cluster, after each round of requests. It may be empty.
    std::function<void(const std::string& seed)> expects = {};
  };

  // `questions` and `log` outlive it.
  Joiner(Request request, const PeerClient& questions, Log& log, Answers answers);
  ~Joiner();  // stops
  Joiner(const Joiner&) = delete;
  Joiner& operator=(const Joiner&) = delete;

  void giveUp();  // [any] the thread is about to end: no answer will come any more, or it has come
  void stop();    // and waits for it
  void setSeeds(std::vector<std::string> seeds);  // [any] for the next round of questions

 private:
  void run();
  bool tryAll();
  bool tryToRejoin();
  void waitFor(const std::string& why);
  bool trySeed(const std::string& seed);
  bool pause(std::chrono::milliseconds length);
  void report(const std::string& seed, const std::string& reason);

  std::vector<std::string> seeds();

  Request request_;  // its seeds: guarded by mutex_
  const PeerClient& questions_;
  Log& log_;
  Answers answers_;
  std::map<std::string, std::string> reported_;  // by seed: the same reason is not logged again and again
  std::string waitsFor_;
  std::optional<std::string> refusal_;  // This says why a seed did not admit this node in the current round.
  std::atomic<bool> seeksFormerCluster_{!request_.formerId.empty()};
  std::mutex mutex_;
  std::condition_variable wake_;
  bool stopping_ = false;
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  std::thread thread_;
};

}  // namespace clusterkit
