// A server's HTTP API. It has the routes of the Go library's examples (/kv/set, /kv/get?key=,
// /kv/delete?key=, /kv/stats, /kv/migrate?partition=), and those for requests between servers.
#pragma once

#include <Poco/Net/HTTPRequestHandlerFactory.h>

#include "store.hpp"

class Routes : public Poco::Net::HTTPRequestHandlerFactory {
 public:
  Routes(Store& served, std::string id, std::string way) : store(served), nodeId(id), mode(way) {}
  Poco::Net::HTTPRequestHandler* createRequestHandler(const Poco::Net::HTTPServerRequest& request) override;

  Store& store;
  const std::string nodeId, mode;
};

// Servers, and clients that write to all owners, send their requests to this path.
inline const std::string kStorePath = "/clusterkit/store";

struct Answer {
  // The status is 421 if the request was not delivered or the server does not own the key, and 504 if there
  // was no response.
  int status = 0;
  std::string body;
};
// Sends a request to the server at that node.
Answer ask(const clusterkit::ClusterNode& node, const std::string& target, const std::string& body = {});
// Copies a partition from the server at the node `from` into `table`. Returns false if that server did not
// respond.
bool copyPartition(std::uint32_t partition, const clusterkit::ClusterNode& from, Table& table);
