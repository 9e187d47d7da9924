#include "info_log.hpp"

#include <array>
#include <cstdarg>
#include <cstdint>
#include <cstdio>
#include <mutex>
#include <string_view>
#include <utility>

namespace clusterkit::rocks {

namespace {

constexpr std::uint64_t minute = 60'000'000'000, linesEachMinute = 10;

class InfoLog : public rocksdb::Logger {
 public:
  explicit InfoLog(Host host) : Logger(rocksdb::WARN_LEVEL), host_(host) {}

  using Logger::Logv;
  void Logv(rocksdb::InfoLogLevel level, const char* format, std::va_list arguments) override {
    if (level < rocksdb::WARN_LEVEL || level == rocksdb::HEADER_LEVEL) return;
    // RocksDB 7.8 logs this for each table that its own VerifyChecksum has read.
    if (std::string_view(format).find("opened without unique ID") != std::string_view::npos) return;
    const std::lock_guard lock(mutex_);
    if (const std::uint64_t now = host_.now(); now >= minuteEnds_) {
      minuteEnds_ = now + minute;
      lines_ = 0;
    }
    if (++lines_ > linesEachMinute) {
      ++notLogged_;
      return;
    }
    std::array<char, 512> text{};
    std::vsnprintf(text.data(), text.size(), format, arguments);
    host_.log(CK_LOG_WARN, "store_rocksdb_warning",
              {{"text", text.data()}, {"not_logged", std::exchange(notLogged_, 0)}});
  }

 private:
  const Host host_;
  std::mutex mutex_;
  std::uint64_t minuteEnds_ = 0, lines_ = 0, notLogged_ = 0;
};

}  // namespace

std::shared_ptr<rocksdb::Logger> makeInfoLog(Host host) { return std::make_shared<InfoLog>(host); }

}  // namespace clusterkit::rocks
