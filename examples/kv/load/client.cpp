#include "client.hpp"

#include <Poco/JSON/Parser.h>
#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/HTTPRequest.h>
#include <Poco/Net/HTTPResponse.h>
#include <Poco/Net/NetException.h>
#include <Poco/Net/StreamSocket.h>
#include <Poco/StreamCopier.h>
#include <Poco/URI.h>

#include <clusterkit/sharded_store_client.hpp>
#include <sstream>

using Poco::JSON::Object;
using Poco::Net::HTTPRequest;
using Poco::Net::HTTPResponse;

namespace {

class ServerClient final : public Client {
 public:
  ServerClient(std::vector<std::string> servers, std::size_t first)
      : servers_(std::move(servers)), next_(first) {}

  void set(const std::string& key, const std::string& value) override {
    Object body;
    body.set("key", key);
    body.set("value", value);
    std::ostringstream text;
    body.stringify(text);
    if (!ask("/kv/set", text.str())) throw Poco::NotFoundException("/kv/set");
  }
  std::optional<std::string> get(const std::string& key) override {
    const auto response = ask("/kv/get?key=" + key, {});
    if (!response) return std::nullopt;
    return Poco::JSON::Parser().parse(*response).extract<Object::Ptr>()->getValue<std::string>("value");
  }

 private:
  // Nothing for 404.
  std::optional<std::string> ask(const std::string& target, const std::string& body) {
    connect();
    try {
      HTTPRequest request(body.empty() ? HTTPRequest::HTTP_GET : HTTPRequest::HTTP_POST, target,
                          HTTPRequest::HTTP_1_1);
      request.setContentLength(static_cast<std::streamsize>(body.size()));
      session_->sendRequest(request) << body;
      HTTPResponse response;
      std::string answer;
      Poco::StreamCopier::copyToString(session_->receiveResponse(response), answer);
      if (response.getStatus() == HTTPResponse::HTTP_OK) return answer;
      if (response.getStatus() == HTTPResponse::HTTP_NOT_FOUND) return std::nullopt;
      throw Poco::IOException(std::to_string(response.getStatus()) + " " + answer);
    } catch (const Poco::Exception& error) {
      session_.reset();
      throw Poco::IOException(server() + " " + target + ": " + error.displayText());
    }
  }

  const std::string& server() const { return servers_[next_ % servers_.size()]; }

  // Keeps the current connection unless the server has closed it. If a server is down before the request is
  // sent, the next server gets the request, so it does not fail.
  void connect() {
    if (session_ && !session_->socket().poll(Poco::Timespan(), Poco::Net::Socket::SELECT_READ)) return;
    session_.reset();
    for (std::size_t tried = 0; tried < servers_.size(); ++tried, ++next_) {
      try {
        const Poco::Net::StreamSocket socket{Poco::Net::SocketAddress(server())};
        session_ = std::make_unique<Poco::Net::HTTPClientSession>(socket);
        session_->setKeepAlive(true);
        session_->setTimeout(Poco::Timespan(30, 0));  // longer than a server tries to forward
        return;
      } catch (const Poco::Net::NetException&) {
        // it is down
      }
    }
    throw Poco::IOException("no server can be reached");
  }

  const std::vector<std::string> servers_;
  std::size_t next_;
  std::unique_ptr<Poco::Net::HTTPClientSession> session_;
};

class OwnersClient final : public Client {
 public:
  explicit OwnersClient(std::vector<std::string> nodes) : store_(std::move(nodes), {.service = "kv"}) {}
  void set(const std::string& key, const std::string& value) override { store_.set(key, value); }
  std::optional<std::string> get(const std::string& key) override { return store_.get(key); }

 private:
  clusterkit::ShardedStoreClient store_;
};

}  // namespace

std::unique_ptr<Client> makeServerClient(std::vector<std::string> servers, std::size_t first) {
  return std::make_unique<ServerClient>(std::move(servers), first);
}

std::unique_ptr<Client> makeOwnersClient(std::vector<std::string> nodes) {
  return std::make_unique<OwnersClient>(std::move(nodes));
}
