#include "etcd/rpc.hpp"

#include <grpc/grpc.h>
#include <grpc/support/log.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>
#include <pthread.h>

#ifdef CLUSTERKIT_GRPC_LOGS_TO_ABSEIL
#include <absl/log/globals.h>
#include <absl/log/internal/globals.h>
#include <absl/log/log_sink_registry.h>
#endif

#include <atomic>
#include <mutex>
#include <set>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "etcd/dial_target.hpp"

namespace clusterkit::etcd::v3 {
namespace {

// gRPC has one log per process, and would write it to stderr. While an instance of this class exists, gRPC's
// errors go to a host. Its traces are dropped, because they contain tokens.
class LibraryUse {
 public:
  explicit LibraryUse(const Host& host) : host_(host) {
    static std::once_flag once;
    std::call_once(once, [] {
      captureLog();
      grpc_init();  // never undone: gRPC shuts down on a thread of its own, which races with exit()
    });
    const std::lock_guard lock(users().mutex);
    users().hosts.insert(&host_);
  }
  ~LibraryUse() {
    const std::lock_guard lock(users().mutex);
    users().hosts.erase(&host_);
  }
  LibraryUse(const LibraryUse&) = delete;
  LibraryUse& operator=(const LibraryUse&) = delete;

 private:
  struct Users {
    std::mutex mutex;
    std::set<const Host*> hosts;
  };
  static Users& users() {
    static auto* const all = new Users;  // gRPC's threads outlive the destructors of statics
    return *all;
  }
  static void forward(std::string_view error) {
    const std::lock_guard lock(users().mutex);
    if (users().hosts.empty()) return;
    const Host& host = **users().hosts.begin();
    host.log(CK_LOG_DEBUG, "etcd_grpc_message", {{"text", error}});
  }

#ifdef CLUSTERKIT_GRPC_LOGS_TO_ABSEIL
  struct AbseilSink : absl::LogSink {
    void Send(const absl::LogEntry& line) override {
      const auto text = line.text_message();
      if (line.log_severity() >= absl::LogSeverity::kError) forward({text.data(), text.size()});
    }
  };
  static void captureLog() {
    absl::AddLogSink(new AbseilSink);  // It stays registered until the process ends.
    // An embedding program that has set up Abseil's log keeps its settings.
    if (absl::log_internal::IsInitialized()) return;
    absl::SetStderrThreshold(absl::LogSeverityAtLeast::kFatal);
    // The threshold needs this. absl::InitializeLog() would abort a program that calls it again later.
    absl::log_internal::SetInitialized();
  }
#else
  static void captureLog() {
    gpr_set_log_function([](gpr_log_func_args* line) {
      if (line->severity == GPR_LOG_SEVERITY_ERROR) forward(line->message);
    });
  }
#endif

  Host host_;
};

grpc::ChannelArguments channelArguments(const Settings& settings, Address server) {
  const int limitMillis = 3 * static_cast<int>(settings.timeout / std::chrono::milliseconds(1));
  grpc::ChannelArguments arguments;
  // The certificate must name the authority, whichever address is dialed.
  if (!settings.serverName.empty()) server.host = settings.serverName;
  arguments.SetString(GRPC_ARG_DEFAULT_AUTHORITY, toString(server));
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);  // http_proxy and its like are meant for other traffic
  arguments.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
  arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);  // the caller must know how often a write was sent
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  arguments.SetInt(GRPC_ARG_ENABLE_CHANNELZ, 0);
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 100);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, 500);
  // In spite of its name, this is the time limit for connecting.
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, limitMillis);
  arguments.SetInt(GRPC_ARG_DNS_MIN_TIME_BETWEEN_RESOLUTIONS_MS, 1000);
  // etcd closes a connection whose pings are less than 5 s apart.
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, 10'000);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, limitMillis);  // also TCP_USER_TIMEOUT
  arguments.SetMaxReceiveMessageSize(-1);
  arguments.SetUserAgentPrefix("clusterkit");
  return arguments;
}

grpc::ByteBuffer bufferOf(const std::string& bytes) {
  const grpc::Slice slice(bytes);
  return {&slice, 1};
}

std::string bytesOf(const grpc::ByteBuffer& buffer) {
  std::string bytes;
  std::vector<grpc::Slice> slices;
  if (!buffer.Valid() || !buffer.Dump(&slices).ok()) return bytes;
  bytes.reserve(buffer.Length());
  for (const grpc::Slice& slice : slices)
    bytes.append(reinterpret_cast<const char*>(slice.begin()), slice.size());
  return bytes;
}

struct RpcCall {
  grpc::ClientContext context;
  grpc::ByteBuffer request, response;
  grpc::Status status;
  std::unique_ptr<grpc::GenericClientAsyncResponseReader> unary;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream;
  std::function<void(std::string)> received;
  Rpc::Ended ended;
  std::size_t endpoint = 0;
  bool abandoned = false;  // Accessed only on the node loop.
};

}  // namespace

// The thread waits for gRPC's completions and posts them. All else happens on the loop.
class Rpc::Running {
 public:
  Running(Host host, const Settings& settings, const Pem& pem)
      : host_(host), settings_(settings), library_(host) {
    for (const Address& address : settings.endpoints) routes_.push_back({DialTarget(host, address)});
    connect(pem);
    thread_ = std::thread([this] { pump(); });
  }

  ~Running() {
    stopping_ = true;
    while (!calls_.empty()) abandon(*calls_.begin());
    queue_.Shutdown();
    thread_.join();
  }
  Running(const Running&) = delete;
  Running& operator=(const Running&) = delete;

  void connect(const Pem& pem) {
    credentials_ = settings_.secure ? grpc::SslCredentials({pem.authorities, pem.key, pem.certificate})
                                    : grpc::InsecureChannelCredentials();
    for (std::size_t i = 0; i < routes_.size(); ++i) dial(i, routes_[i].target.byName());
  }

  // A channel that is still connecting keeps its time, and tries the other addresses by itself.
  bool redial(std::size_t endpoint) {
    if (routes_[endpoint].channel->GetState(false) == GRPC_CHANNEL_CONNECTING) return false;
    const std::optional<std::string> target = routes_[endpoint].target.next();
    if (target) dial(endpoint, *target);
    return target.has_value();
  }

  void call(const RpcRequest& request, std::chrono::nanoseconds limit, Ended ended) {
    const Shared call = begin(request, std::move(ended));
    call->context.set_deadline(
        gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC), gpr_time_from_nanos(limit.count(), GPR_TIMESPAN)));
    if (request.streaming) return startStream(call, request.method);
    call->unary = stubOf(call).PrepareUnaryCall(&call->context, request.method, call->request, &queue_);
    call->unary->StartCall();
    call->unary->Finish(&call->response, &call->status, then(call, &Running::finished));
  }

  void openStream(const RpcRequest& request, std::function<void(std::string)> received, Ended ended) {
    closeStream();
    stream_ = begin(request, std::move(ended));
    stream_->received = std::move(received);
    startStream(stream_, request.method);
  }

  void closeStream() {
    if (stream_) abandon(std::exchange(stream_, nullptr));
  }

 private:
  using Shared = std::shared_ptr<RpcCall>;
  using Step = void (Running::*)(const Shared& call, bool ok);
  struct Tag {
    Shared call;
    Step step;
  };

  struct Route {
    DialTarget target;
    std::shared_ptr<grpc::Channel> channel = {};  // A call keeps its channel alive when this is replaced.
  };

  static Tag* then(const Shared& call, Step step) { return new Tag{call, step}; }

  void dial(std::size_t endpoint, const std::string& target) {
    routes_[endpoint].channel = grpc::CreateCustomChannel(
        target, credentials_, channelArguments(settings_, settings_.endpoints[endpoint]));
  }

  grpc::GenericStub stubOf(const Shared& call) const {
    return grpc::GenericStub(routes_[call->endpoint].channel);
  }

  void startStream(const Shared& call, const char* method) {
    call->stream = stubOf(call).PrepareCall(&call->context, method, &queue_);
    call->stream->StartCall(then(call, &Running::opened));
  }

  Shared begin(const RpcRequest& request, Ended ended) {
    auto call = std::make_shared<RpcCall>();
    call->context.AddMetadata("hasleader", "true");
    if (!request.token.empty()) call->context.AddMetadata("token", request.token);
    call->request = bufferOf(request.bytes);
    call->ended = std::move(ended);
    call->endpoint = request.endpoint;
    calls_.insert(call);
    return call;
  }

  void abandon(Shared call) {  // by value: it may be the element that is erased
    call->abandoned = true;
    call->context.TryCancel();
    calls_.erase(call);
  }

  void pump() {
    pthread_setname_np(pthread_self(), "ck-etcd");
    void* raw = nullptr;
    for (bool ok = false; queue_.Next(&raw, &ok);) {
      const std::unique_ptr<Tag> tag(static_cast<Tag*>(raw));
      if (stopping_) continue;
      // Using `this` is safe: the destructor abandons every call.
      host_.post([this, call = std::move(tag->call), step = tag->step, ok] {
        if (!call->abandoned) (this->*step)(call, ok);
      });
    }
  }

  // A callback may destroy this object, so it must be the last action of a step.
  void finished(const Shared& call, bool) {
    calls_.erase(call);
    if (call == stream_) stream_.reset();
    if (call->status.ok()) routes_[call->endpoint].target.served();
    if (!call->ended) return;
    call->ended({static_cast<RpcCode>(call->status.error_code()), call->status.error_message(),
                 bytesOf(call->response)});
  }

  void opened(const Shared& call, bool ok) {
    if (!ok) return finish(call);
    call->stream->Write(call->request, then(call, &Running::readNext));
  }
  void readNext(const Shared& call, bool ok) {
    if (!ok) return finish(call);
    call->stream->Read(&call->response, then(call, &Running::arrived));
  }
  void arrived(const Shared& call, bool ok) {
    if (!ok) return finish(call);
    std::string bytes = bytesOf(call->response);
    call->response.Clear();
    if (!call->received) {
      call->stream->WritesDone(then(call, &Running::halfClosed));
      return std::exchange(call->ended, nullptr)({RpcCode::Ok, {}, std::move(bytes)});
    }
    readNext(call, true);
    call->received(std::move(bytes));
  }
  void halfClosed(const Shared& call, bool) { finish(call); }
  void finish(const Shared& call) { call->stream->Finish(&call->status, then(call, &Running::finished)); }

  Host host_;
  const Settings& settings_;
  LibraryUse library_;
  grpc::CompletionQueue queue_;
  std::shared_ptr<grpc::ChannelCredentials> credentials_;
  std::vector<Route> routes_;
  std::set<Shared> calls_;
  Shared stream_;
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
};

Rpc::Rpc(Host host, const Settings& settings, Pem pem)
    : host_(host), settings_(settings), pem_(std::move(pem)) {}

Rpc::~Rpc() = default;

Rpc::Running* Rpc::running() {
  if (!running_ && !stopped_) running_ = std::make_unique<Running>(host_, settings_, pem_);
  return running_.get();
}

void Rpc::call(const RpcRequest& request, std::chrono::nanoseconds limit, Ended ended) {
  if (Running* now = running()) now->call(request, limit, std::move(ended));
}

void Rpc::openStream(const RpcRequest& request, std::function<void(std::string)> received, Ended ended) {
  if (Running* now = running()) now->openStream(request, std::move(received), std::move(ended));
}

void Rpc::closeStream() {
  if (running_) running_->closeStream();
}

void Rpc::reconnect(Pem pem) {
  pem_ = std::move(pem);
  if (running_) running_->connect(pem_);
}

bool Rpc::redial(std::size_t endpoint) { return running_ && running_->redial(endpoint); }

void Rpc::stop() {
  stopped_ = true;
  running_.reset();
}

}  // namespace clusterkit::etcd::v3
