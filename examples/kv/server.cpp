#include "server.hpp"

#include <Poco/DynamicStruct.h>
#include <Poco/JSON/Parser.h>
#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/HTTPRequestHandler.h>
#include <Poco/Net/HTTPServerRequest.h>
#include <Poco/Net/HTTPServerResponse.h>
#include <Poco/URI.h>

#include <thread>

using Poco::Net::HTTPRequest;
using Poco::Net::HTTPResponse;
using Clock = std::chrono::steady_clock;

namespace {

constexpr auto kForwardFor = std::chrono::seconds(15);  // longer than it takes to notice a dead node
const std::string kFromServer = "X-From-Server";        // is not forwarded again

Answer done(const Poco::DynamicStruct& fields) { return {HTTPResponse::HTTP_OK, fields.toString()}; }

class Handler : public Poco::Net::HTTPRequestHandler {
 public:
  explicit Handler(const Routes& server) : server_(server) {}

  void handleRequest(Poco::Net::HTTPServerRequest& request,
                     Poco::Net::HTTPServerResponse& response) override {
    const std::string body{std::istreambuf_iterator<char>(request.stream()), {}};
    const auto forwardFor = request.has(kFromServer) ? Clock::duration() : kForwardFor;
    const Answer answer = answerTo(request.getURI(), body, Clock::now() + forwardFor);
    response.setStatusAndReason(static_cast<HTTPResponse::HTTPStatus>(answer.status));
    response.setContentType("application/json");
    response.sendBuffer(answer.body.data(), answer.body.size());
  }

 private:
  Answer answerTo(const std::string& target, const std::string& body, Clock::time_point forwardUntil) {
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
      try {
        return resultOf(target, body);
      } catch (const clusterkit::NotPrimary& elsewhere) {
        if (Clock::now() >= forwardUntil) return {HTTPResponse::HTTP_MISDIRECTED_REQUEST, elsewhere.what()};
        if (!elsewhere.primary()) continue;
        const Answer response = ask(*elsewhere.primary(), target, body);
        // A write that may have been carried out is not repeated: it could undo a later one.
        const bool again =
            response.status == HTTPResponse::HTTP_GATEWAY_TIMEOUT && target.starts_with("/kv/get");
        if (response.status != HTTPResponse::HTTP_MISDIRECTED_REQUEST && !again) return response;
      } catch (const Poco::Exception& error) {
        return {HTTPResponse::HTTP_BAD_REQUEST, error.displayText()};
      } catch (const std::exception& error) {
        return {HTTPResponse::HTTP_SERVICE_UNAVAILABLE, error.what()};
      }
    }
  }

  Answer resultOf(const std::string& target, const std::string& body) {
    if (target == kStorePath) return {HTTPResponse::HTTP_OK, server_.store.answer(body)};
    const Poco::URI uri(target);
    const std::string &path = uri.getPath(), &here = server_.nodeId;
    std::map<std::string, std::string> query;
    for (const auto& [name, value] : uri.getQueryParameters()) query[name] = value;
    if (path == "/kv/stats")
      return done({{{"node_id", here}, {"keys", server_.store.table.keyCount()}, {"mode", server_.mode}}});
    if (path == "/kv/migrate") return migrate(partitionNumber(query["partition"]));
    if (path == "/kv/get") {
      const auto value = server_.store.read(query["key"]);
      if (!value) return {HTTPResponse::HTTP_NOT_FOUND, "key not found"};
      return done({{{"key", query["key"]}, {"value", *value}, {"node_id", here}}});
    }
    if (path == "/kv/set") {
      const auto given = Poco::JSON::Parser().parse(body).extract<Poco::JSON::Object::Ptr>();
      server_.store.write(given->getValue<std::string>("key"), given->getValue<std::string>("value"));
      return done({{{"status", "ok"}, {"node_id", here}}});
    }
    if (path != "/kv/delete")
      return {HTTPResponse::HTTP_NOT_FOUND, "allowed: /kv/set, /kv/get, /kv/delete, /kv/stats, /kv/migrate"};
    server_.store.write(query["key"], std::nullopt);
    return done({{{"status", "deleted"}, {"node_id", here}}});
  }

  Answer migrate(std::uint32_t partition) const {
    const char* slow = std::getenv("KV_COPY_MS");  // for tests
    if (slow != nullptr) std::this_thread::sleep_for(std::chrono::milliseconds(std::atoi(slow)));
    return {HTTPResponse::HTTP_OK, Table::asJson(partition, server_.store.table.valuesOf(partition))};
  }

  const Routes& server_;
};

}  // namespace

Poco::Net::HTTPRequestHandler* Routes::createRequestHandler(const Poco::Net::HTTPServerRequest&) {
  return new Handler(*this);  // the server deletes it after the request
}

Answer ask(const clusterkit::ClusterNode& node, const std::string& target, const std::string& body) {
  auto failure = HTTPResponse::HTTP_MISDIRECTED_REQUEST;
  try {
    Poco::Net::HTTPClientSession session{Poco::Net::SocketAddress(node.services.at("kv"))};
    const Poco::Timespan connecting(1, 0), answering(12, 0);  // longer than a store tries to write
    session.setTimeout(connecting, answering, answering);
    HTTPRequest request(body.empty() ? HTTPRequest::HTTP_GET : HTTPRequest::HTTP_POST, target,
                        HTTPRequest::HTTP_1_1);
    request.set(kFromServer, "yes");
    request.setContentLength(static_cast<std::streamsize>(body.size()));
    std::ostream& stream = session.sendRequest(request);
    failure = HTTPResponse::HTTP_GATEWAY_TIMEOUT;
    stream << body;
    HTTPResponse response;
    const std::string answer{std::istreambuf_iterator<char>(session.receiveResponse(response)), {}};
    return {response.getStatus(), answer};
  } catch (const std::exception& error) {
    return {failure, error.what()};
  }
}

bool copyPartition(std::uint32_t partition, const clusterkit::ClusterNode& from, Table& table) {
  const Answer values = ask(from, "/kv/migrate?partition=partition-" + std::to_string(partition));
  if (values.status == HTTPResponse::HTTP_OK) table.addJson(values.body);
  return values.status == HTTPResponse::HTTP_OK;
}
