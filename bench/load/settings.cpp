#include "load/settings.hpp"

#include <charconv>
#include <filesystem>
#include <stdexcept>

namespace clusterkit::bench {
namespace {

std::size_t number(const std::string& option, std::string_view text, std::size_t most) {
  std::size_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size() || value == 0 || value > most)
    throw std::invalid_argument(option + ": '" + std::string(text) + "': allowed are 1 to " +
                                std::to_string(most));
  return value;
}

std::vector<std::size_t> numbers(const std::string& option, std::string_view text) {
  std::vector<std::size_t> out;
  for (std::size_t from = 0; from <= text.size();) {
    const auto comma = std::min(text.find(',', from), text.size());
    out.push_back(number(option, text.substr(from, comma - from), 1000));
    from = comma + 1;
  }
  return out;
}

std::set<Work> works(std::string_view text) {
  if (text == "put") return {Work::put};
  if (text == "linearizable") return {Work::linearizableRead};
  if (text == "local") return {Work::localRead};
  if (text == "list") return {Work::list};
  if (text == "watchers") return {Work::watch};
  throw std::invalid_argument("--only: '" + std::string(text) +
                              "': allowed are put, linearizable, local, list and watchers");
}

EtcdClient etcdClient(std::string_view text) {
  if (text == "nghttp2") return EtcdClient::nghttp2;
  if (text == "clientv3") return EtcdClient::clientv3;
  throw std::invalid_argument("--etcd-client: '" + std::string(text) + "': allowed are nghttp2 and clientv3");
}

bool isEtcd(std::string_view consensus) {
  if (consensus == "raft" || consensus == "etcd") return consensus == "etcd";
  throw std::invalid_argument("--consensus: '" + std::string(consensus) + "': allowed are raft and etcd");
}

std::string buildDirectory(const std::string& path) {
  if (std::filesystem::exists(path + "/bin/clusterkitd")) return path;
  throw std::invalid_argument("--previous: '" + path + "': allowed is a directory with bin/clusterkitd");
}

void addNodeSetting(const std::string& text, std::map<std::string, std::string>& out) {
  const auto equals = text.find('=');
  if (equals == std::string::npos || text.find('.') > equals)
    throw std::invalid_argument("--set: '" + text + "': allowed is SECTION.KEY=VALUE");
  out[text.substr(0, equals)] = text.substr(equals + 1);
}

}  // namespace

ThroughputSettings parseSettings(const std::vector<std::string>& arguments) {
  ThroughputSettings out;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& option = arguments[i];
    const std::string value = i + 1 < arguments.size() ? arguments[i + 1] : "";
    if (option == "--to-all")
      out.toAll = true;
    else if (option == "--without-etcd")
      out.withEtcd = false;
    else if (option == "--without-consul")
      out.withConsul = false;
    else if (option == "--without-zookeeper")
      out.withZooKeeper = false;
    else if (option == "--previous")
      out.previous.push_back(buildDirectory(value)), ++i;
    else if (option == "--least")
      out.withLeast = true;
    else if (option == "--tls")
      out.withTls = true;
    else if (option == "--clients")
      out.clients = numbers(option, value), ++i;
    else if (option == "--rounds")
      out.rounds = number(option, value, 1000), ++i;
    else if (option == "--ms")
      out.measured = std::chrono::milliseconds(number(option, value, 600000)), ++i;
    else if (option == "--etcd-client")
      out.etcdClient = etcdClient(value), ++i;
    else if (option == "--consensus")
      out.onEtcd = isEtcd(value), ++i;
    else if (option == "--set")
      addNodeSetting(value, out.node), ++i;
    else if (option == "--only")
      out.works = works(value), ++i;
    else
      throw std::invalid_argument(
          "'" + option + "': allowed are --clients 1,16,64,256, --rounds N, --ms N, " +
          "--only put|linearizable|local|list|watchers, --set SECTION.KEY=VALUE, --to-all, " +
          "--consensus raft|etcd, --previous BUILD, --without-zookeeper, " +
          "--etcd-client nghttp2|clientv3, --without-etcd, --without-consul, --least and --tls");
  }
  if (out.onEtcd && !out.withEtcd)
    throw std::invalid_argument("--consensus etcd: not allowed with --without-etcd");
  if (out.onEtcd && !out.previous.empty())
    throw std::invalid_argument("--consensus etcd: not allowed with --previous");
  return out;
}

}  // namespace clusterkit::bench
