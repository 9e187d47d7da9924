#include "http/server/http_server.hpp"

#include <Poco/Exception.h>
#include <pthread.h>
#include <signal.h>

#include <cerrno>
#include <optional>
#include <system_error>

#include "http/server/http_loop.hpp"
#include "net/lookup.hpp"
#include "net/server_sockets.hpp"

namespace clusterkit::http {
namespace {

constexpr int kBacklog = 1024;

// Of an error number without a class of its own, "no descriptors" for one, Poco says the number only.
std::string reasonOf(const Poco::Exception& failure) {
  const bool numbered = failure.code() != 0 && dynamic_cast<const Poco::IOException*>(&failure) != nullptr;
  // The PollSet of Poco 1.13 uses a descriptor that it could not create, and reports only that second error.
  const int error = failure.code() == EBADF ? EMFILE : failure.code();
  return numbered ? std::generic_category().message(error) : failure.displayText();
}

std::vector<Poco::Net::ServerSocket> listenOn(const std::string& listen) {
  using Reason = ListenError::Reason;
  const std::string what = "cannot listen on " + listen + ": ";
  const std::optional<Address> address = parseAddress(listen);
  if (!address)
    throw ListenError(Reason::BadAddress,
                      what + "it is not an address; allowed: host:port, [IPv6]:port or :port");
  try {
    return net::serverSockets(*address, kBacklog);
  } catch (const net::LookupError& failure) {
    throw ListenError(Reason::NotThere, what + failure.what());
  } catch (const std::system_error& failure) {
    const Reason reason = failure.code().value() == EADDRINUSE      ? Reason::AddressInUse
                          : failure.code().value() == EADDRNOTAVAIL ? Reason::NotThere
                                                                    : Reason::Other;
    throw ListenError(reason, what + failure.code().message());
  }
}

std::vector<std::unique_ptr<HttpLoop>> loopsOf(const ServerOptions& options,
                                               const std::vector<RequestHandler*>& handlers, HttpStats& stats,
                                               ServerLoad& load,
                                               std::vector<Poco::Net::ServerSocket> listening) {
  const std::string what = "cannot wait for clients of " + options.listen + ": ";
  try {
    std::vector<std::unique_ptr<HttpLoop>> loops;
    std::vector<HttpLoop*> all;
    for (RequestHandler* handler : handlers) {
      loops.push_back(std::make_unique<HttpLoop>(options, *handler, stats, load));
      all.push_back(loops.back().get());
    }
    loops.at(0)->listen(std::move(listening), all);
    return loops;
  } catch (const Poco::Exception& failure) {
    throw ListenError(ListenError::Reason::Other, what + reasonOf(failure));
  } catch (const std::system_error& failure) {
    throw ListenError(ListenError::Reason::Other, what + failure.what());
  }
}

}  // namespace

HttpServer::HttpServer(ServerOptions options, const std::vector<RequestHandler*>& handlers) {
  std::vector<Poco::Net::ServerSocket> listening = listenOn(options.listen);
  port_ = listening.front().address().port();
  for (const std::string& address : options.alsoListen)
    for (const Poco::Net::ServerSocket& socket : listenOn(address)) listening.push_back(socket);
  loops_ = loopsOf(options, handlers, stats_, load_, std::move(listening));
}

HttpServer::~HttpServer() { stop(); }

void HttpServer::start() {
  // Signals are for the main thread. sendfile() to a client that has left raises SIGPIPE, which stays blocked, too.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  for (const auto& loop : loops_)
    threads_.emplace_back([&loop = *loop] {
      pthread_setname_np(pthread_self(), "ck-http");
      loop.run();
    });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void HttpServer::limit(const ServerOptions& options) {
  for (const auto& loop : loops_) loop->limit(options);
}

std::function<void()> HttpServer::signaller(std::shared_ptr<ChangeFeed> feed) const {
  std::vector<Signaller::Loop> loops;
  for (const auto& loop : loops_) loops.push_back(loop->signalTarget());
  return
      [signaller = std::make_shared<Signaller>(std::move(loops), std::move(feed))] { signaller->signal(); };
}

void HttpServer::stop() {
  for (const auto& loop : loops_) loop->stop();
  for (std::thread& thread : std::exchange(threads_, {})) thread.join();
}

}  // namespace clusterkit::http
