// Real members of one etcd cluster, for one test. Members are numbered from 1.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {

class EtcdServers {
 public:
  struct Place {
    std::string address = "127.0.0.1";       // IPv4
    std::vector<std::string> launcher = {};  // put before the program
    std::uint16_t port = 0;                  // for clients; 0 = a free one
  };
  struct Wish {
    std::vector<Place> members = std::vector<Place>(1);
    std::vector<std::string> flags = {};
    // These are PEM files for TLS. Clients must then present a certificate of these CAs; etcdctl presents
    // this one.
    std::string certificate = {}, key = {}, authorities = {};
  };

  // Starts all members, and waits for their leader. Throws std::runtime_error with the end of etcd's log.
  explicit EtcdServers(Wish wish);
  EtcdServers() : EtcdServers(Wish{}) {}

  std::size_t size() const { return members_.size(); }
  std::uint16_t port(std::size_t number) const { return members_.at(number - 1).clientPort; }
  std::string address(std::size_t number) const;
  std::string endpoints() const;  // Returns all addresses in the format of the option `endpoints`.
  // Returns the settings of a node on this etcd, by "section.key". Those in `more` take precedence.
  std::map<std::string, std::string> nodeSettings(std::map<std::string, std::string> more = {}) const;

  Process& process(std::size_t number) { return *members_.at(number - 1).process; }
  void start(std::size_t number);  // Starts a member again after it has exited, and does not wait for it.
  void awaitLeader();              // Waits until every running member knows a leader.
  // Returns -1 if the member does not report the metric.
  double metric(std::size_t number, const std::string& name) const;
  bool leads(std::size_t number) const { return metric(number, "etcd_server_is_leader") == 1; }

  // Runs etcdctl, as root once enableLogin() was called. Returns its output, and throws if it fails.
  std::string control(const std::vector<std::string>& arguments) const;
  // Makes a user who may read and write below `prefix` only, and enables authentication.
  void enableLogin(const std::string& user, const std::string& password, const std::string& prefix);
  void saveBackup();
  void restoreBackup();  // kills all members, and starts them on the backup

 private:
  struct Member {
    Place place;
    std::uint16_t clientPort, peerPort, metricsPort;
    std::unique_ptr<Process> process;
  };
  std::string clientUrl(std::size_t number) const;
  std::string peerUrl(std::size_t number) const;
  std::vector<std::string> identityFlags(std::size_t number) const;
  std::filesystem::path fileOf(std::size_t number, const std::string& ending) const;

  TempDir directory_;
  Wish wish_;
  std::vector<Member> members_;
  bool login_ = false;
};

}  // namespace clusterkit::test
