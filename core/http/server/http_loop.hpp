// A thread that serves connections: waits until a socket is ready, an answer has come or a deadline passes.
// The first one of a server also accepts its clients.
#pragma once

#include <Poco/Net/PollSet.h>
#include <Poco/Net/ServerSocket.h>
#include <Poco/Net/StreamSocket.h>

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "http/server/connection.hpp"
#include "http/server/signaller.hpp"
#include "http/server/spare_descriptor.hpp"

namespace clusterkit::http {

class HttpLoop {
 public:
  HttpLoop(const ServerOptions& options, RequestHandler& handler, HttpStats& stats, ServerLoad& load);
  ~HttpLoop();
  HttpLoop(const HttpLoop&) = delete;
  HttpLoop& operator=(const HttpLoop&) = delete;

  // Before run(): accepts the clients of `listeners`, which listen, and gives each to the one of `sharers`
  // that has the fewest; this one is among them, and all outlive its run().
  void listen(std::vector<Poco::Net::ServerSocket> listeners, std::vector<HttpLoop*> sharers);

  void run();   // until stop() and the answers under way are out, or a second has passed
  void stop();  // [any]
  // [any] From the next turn on, for its present clients too; `listen` is not looked at.
  void limit(const ServerOptions& options);
  Signaller::Loop signalTarget() const { return {environment_.waiters, environment_.mailbox}; }  // [any]

 private:
  using Ready = Poco::Net::PollSet::SocketModeMap;

  void turn();
  Ready awaitWork();
  Poco::Timespan timeToWait(MonotonicTime now) const;
  void serve(const Ready& ready, MonotonicTime now);
  Connection* connectionOf(const Poco::Net::Socket& socket) const;
  void serveOwn(const Poco::Net::Socket& socket, MonotonicTime now);
  void serveClient(Connection& connection, int mode, MonotonicTime now);
  void sendGathered(MonotonicTime now);
  void readWaitingBodies(MonotonicTime now);
  void sendHeldBack(MonotonicTime now);
  void shakeHands(MonotonicTime now);
  void beginAccepting();
  void endAccepting();
  void acceptAll(Poco::Net::ServerSocket& listener, MonotonicTime now);
  bool acceptOne(Poco::Net::ServerSocket& listener, MonotonicTime now);
  HttpLoop& nextSharer();
  // [any] Takes over a client that another loop has accepted, unless this loop is stopping.
  void take(Poco::Net::StreamSocket& socket);
  void admitNewcomers(MonotonicTime now);
  void takeLimits();
  void endNewcomers();
  void admit(Poco::Net::StreamSocket& socket, MonotonicTime now, bool overLimit = false);
  bool isReserved(int fd) const;
  void admitReserved(Poco::Net::StreamSocket& socket, MonotonicTime now);
  bool makeRoomFor(const std::string& source, ServerLoad::Connections there, MonotonicTime now);
  Connection* slowest(const std::string* source, MonotonicTime now) const;
  Connection* oldestIdle(const std::string* source) const;
  bool makeDescriptor(Poco::Net::ServerSocket& listener, MonotonicTime now);
  void deliver(std::vector<Delivery> deliveries, MonotonicTime now);
  void deliverOne(Delivery delivery, MonotonicTime now);
  void deliverPostponed(MonotonicTime now);
  void settle(Connection& connection);
  void countWaiters();
  void closeConnection(Connection& connection);
  void keepDeadlines(MonotonicTime now);
  void askWaiters(MonotonicTime now);
  void resumeWaiting(MonotonicTime now);
  void beginStopping();

  ServerOptions options_;
  std::vector<Poco::Net::ServerSocket> listeners_;  // polled while accepting_
  Poco::Net::PollSet polled_;
  Poco::Net::StreamSocket waker_;  // an eventfd, polled like a socket
  SharedPages pages_;
  ConnectionEnvironment environment_;
  std::unordered_map<std::uint64_t, std::unique_ptr<Connection>> connections_;
  std::vector<Connection*> byDescriptor_;  // null where no connection has this number
  std::vector<HttpLoop*> sharers_;         // of the one that listens
  std::size_t turns_ = 0;                  // of the sharers, once there is no room
  std::atomic<std::size_t> clients_{0};    // those on their way here included
  std::mutex limitsMutex_;
  ServerOptions newLimits_;  // guarded by limitsMutex_
  std::atomic<bool> limitsChanged_{false};
  std::mutex newcomersMutex_;
  std::vector<Poco::Net::StreamSocket> newcomers_;  // guarded by newcomersMutex_
  bool newcomersEnded_ = false;                     // guarded by newcomersMutex_
  std::size_t countedWaiters_ = 0;                  // This loop's part of HttpStats::waiting.
  Deadlines deadlines_;
  std::deque<std::uint64_t> waitingForTurn_;
  std::deque<std::uint64_t>
      handshakes_;  // connections that can go on with theirs; the first has waited longest
  std::deque<std::uint64_t> heldBack_;      // connections with a large response, in the same order
  std::deque<std::uint64_t> unreadBodies_;  // connections that wait to read a large body, in the same order
  std::deque<Delivery> postponed_;          // that did not fit into their turn
  std::vector<std::uint64_t> gathered_;     // with a response for sendGathered(); empty outside of serve()
  std::string scratch_;
  std::uint64_t turn_ = 0;
  bool overloaded_ = false;       // the last turn left ready sockets unserved
  bool lacksBodyMemory_ = false;  // for the first of unreadBodies_
  std::uint64_t nextId_ = 1;
  bool accepting_ = false;
  bool stopping_ = false;
  bool sleptShortly_ = false;
  MonotonicTime acceptAgain_ = MonotonicTime::max();
  SpareDescriptor spare_;
  MonotonicTime stopBy_;
  std::atomic<bool> stopRequested_{false};
};

}  // namespace clusterkit::http
