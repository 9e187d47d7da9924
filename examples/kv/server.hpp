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

// Where servers, and clients that write to all owners, reach each other.
inline const std::string kStorePath = "/clusterkit/store";

struct Answer {
  int status = 0;  // 421: nobody has got the request, or this server has not the key; 504: no answer came
  std::string body;
};
// Sends a request to the server at that node.
Answer ask(const clusterkit::ClusterNode& node, const std::string& target, const std::string& body = {});
// What the server beside that node has of a partition goes into the table. False: it did not answer.
bool copyPartition(std::uint32_t partition, const clusterkit::ClusterNode& from, Table& table);
