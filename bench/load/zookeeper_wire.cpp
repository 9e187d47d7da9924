// ZooKeeper's client protocol: frames with a length, whose fields are big-endian integers and length-prefixed
// bytes. A put is setData, and a local read is getData.
#include <cstdint>

#include "load/wire.hpp"

namespace clusterkit::bench {
namespace {

constexpr std::int32_t kCreate = 1, kGetData = 4, kSetData = 5;
constexpr std::int32_t kNoNode = -101, kNodeExists = -110;
constexpr std::int32_t kSessionTimeoutMs = 10'000, kAllPermissions = 31, kAnyVersion = -1;
constexpr std::size_t kIntBytes = 4;
// A response begins with the request's ID, a transaction ID of 8 bytes, and an error code.
constexpr std::size_t kErrorOffset = 12, kResponseHeaderBytes = 16;

void appendInt(std::string& out, std::int32_t value) {
  for (int shift = 24; shift >= 0; shift -= 8) out.push_back(static_cast<char>(value >> shift));
}

void appendBytes(std::string& out, std::string_view bytes) {
  appendInt(out, static_cast<std::int32_t>(bytes.size()));
  out.append(bytes);
}

std::int32_t intAt(std::string_view bytes, std::size_t offset) {
  std::uint32_t value = 0;
  for (const char byte : bytes.substr(offset, kIntBytes))
    value = value << 8 | static_cast<std::uint8_t>(byte);
  return static_cast<std::int32_t>(value);
}

std::string connectRequest() {
  std::string frame(12, '\0');  // the protocol's version, and the last transaction that was seen
  appendInt(frame, kSessionTimeoutMs);
  frame.append(8, '\0');                      // no earlier session,
  appendBytes(frame, std::string(16, '\0'));  // and so no password
  frame.push_back('\0');                      // not read-only
  return frame;
}

class ZooKeeperWire final : public Wire {
 public:
  explicit ZooKeeperWire(std::size_t valueBytes) : valueBytes_(valueBytes) {}

  void ask(const Request& request, std::string& out) override {
    if (request.work != Work::put && request.work != Work::localRead)
      throw WireError("ZooKeeper has only puts and local reads");
    operation_ = request.work == Work::put ? kSetData : kGetData;
    path_.assign("/").append(request.key);
    value_ = request.value;
    if (connected_)
      appendRequest(out);
    else
      appendBytes(out, connectRequest());
  }

  bool hear(std::string_view bytes, std::string& out) override {
    in_.append(bytes);
    if (in_.size() < kIntBytes || in_.size() - kIntBytes < static_cast<std::size_t>(intAt(in_, 0)))
      return false;
    const bool complete = connected_ && succeeded(std::string_view(in_).substr(kIntBytes));
    connected_ = true;
    in_.clear();
    if (!complete) appendRequest(out);
    return complete;
  }

 private:
  // Returns false if the first put of a key has to create it.
  bool succeeded(std::string_view response) {
    if (response.size() < kResponseHeaderBytes || intAt(response, 0) != id_)
      throw WireError("ZooKeeper has sent something other than the response for " + path_);
    const std::int32_t error = intAt(response, kErrorOffset);
    if (operation_ == kSetData && error == kNoNode) {
      operation_ = kCreate;
      return false;
    }
    if (error != 0 && !(operation_ == kCreate && error == kNodeExists))
      throw WireError("ZooKeeper has responded with error " + std::to_string(error) + " for " + path_);
    if (operation_ == kGetData && response.size() < kResponseHeaderBytes + kIntBytes + valueBytes_)
      throw WireError("ZooKeeper has responded without the whole value of " + path_);
    return true;
  }

  void appendRequest(std::string& out) {
    frame_.clear();
    appendInt(frame_, ++id_);
    appendInt(frame_, operation_);
    appendBytes(frame_, path_);
    if (operation_ == kGetData) {
      frame_.push_back('\0');  // no watch
    } else if (operation_ == kSetData) {
      appendBytes(frame_, value_);
      appendInt(frame_, kAnyVersion);
    } else {
      appendBytes(frame_, value_);
      appendInt(frame_, 1);  // one entry in the access list
      appendInt(frame_, kAllPermissions);
      appendBytes(frame_, "world");
      appendBytes(frame_, "anyone");
      appendInt(frame_, 0);  // a persistent node
    }
    appendBytes(out, frame_);
  }

  std::size_t valueBytes_;
  bool connected_ = false;
  std::int32_t id_ = 0, operation_ = 0;
  std::string path_, value_, frame_, in_;
};

}  // namespace

std::unique_ptr<Wire> zooKeeperWire(const std::string&, std::size_t valueBytes) {
  return std::make_unique<ZooKeeperWire>(valueBytes);
}

}  // namespace clusterkit::bench
