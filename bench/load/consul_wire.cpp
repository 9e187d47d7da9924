// Consul's HTTP API over HTTP/1.1 with connections kept alive. Bodies are counted, not decoded.
#include <optional>

#include "http/common/response_parser.hpp"
#include "load/wire.hpp"

namespace clusterkit::bench {
namespace {

class ConsulWire final : public Wire {
 public:
  ConsulWire(const std::string& host, std::size_t leastBytes, bool gzip)
      : host_(host), leastBytes_(leastBytes), gzip_(gzip) {}

  void ask(const Request& request, std::string& out) override {
    const bool put = request.work == Work::put;
    out.append(put ? "PUT " : "GET ").append(targetOf(request)).append(" HTTP/1.1\r\nHost: ").append(host_);
    if (gzip_) out.append("\r\nAccept-Encoding: gzip");
    if (put) out.append("\r\nContent-Length: ").append(std::to_string(request.value.size()));
    out.append("\r\n\r\n").append(request.value);
    wanted_ = put ? 0 : leastBytes_;
    received_ = 0;
    length_.reset();
    oldIndex_ = request.work == Work::watch ? request.key : std::string_view();
    response_.emplace();
  }

  bool hear(std::string_view bytes, std::string&) override {
    if (!(length_ ? count(bytes.size()) : parse(bytes))) return false;
    const std::string* index = response_->head().headers.find("X-Consul-Index");
    if (received_ < wanted_) throw WireError(host_ + " answered with too short a body");
    if (index != nullptr && *index == oldIndex_)
      throw WireError(host_ + " answered a watcher without a change");
    return true;
  }

 private:
  // Both return true when the response is complete.
  bool count(std::size_t bytes) {
    received_ += bytes;
    return received_ == length_;
  }

  bool parse(std::string_view bytes) {
    using Progress = http::ResponseParser::Progress;
    const Progress progress = response_->take(bytes);
    if (progress == Progress::Broken) throw WireError(host_ + " " + response_->problem());
    if (!response_->hasHead()) return false;
    const http::ResponseHead& head = response_->head();
    if (head.status != 200)
      throw WireError(host_ + " answered " + std::to_string(head.status) + ": " + response_->body());
    if (const std::string* length = head.headers.find("Content-Length")) length_ = std::stoul(*length);
    received_ += response_->body().size();
    response_->body().clear();
    return progress == Progress::Whole;
  }

  static std::string targetOf(const Request& request) {
    const std::string key(request.key);
    switch (request.work) {
      case Work::put: return "/v1/kv/" + key;
      case Work::linearizableRead: return "/v1/kv/" + key + "?raw&consistent";
      case Work::localRead: return "/v1/kv/" + key + "?raw&stale";
      case Work::watch: return std::string(kListTarget) + "?index=" + key;
      case Work::list: break;
    }
    return kListTarget;
  }

  const std::string host_;
  const std::size_t leastBytes_;
  const bool gzip_;
  std::size_t wanted_ = 0, received_ = 0;  // of the body
  std::optional<std::size_t> length_;      // once it is known, the parser and its copies are spared
  std::string oldIndex_;
  std::optional<http::ResponseParser> response_;
};

}  // namespace

std::unique_ptr<Wire> consulWire(const std::string& host, std::size_t valueBytes) {
  return std::make_unique<ConsulWire>(host, valueBytes, false);
}

std::unique_ptr<Wire> consulGzipWire(const std::string& host, std::size_t valueBytes) {
  return std::make_unique<ConsulWire>(host, valueBytes, true);
}

}  // namespace clusterkit::bench
