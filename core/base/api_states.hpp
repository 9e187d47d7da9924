// The states that the API reports, but that are not part of the replicated state. The server writes them with
// toString(), and clients read them with stateIn() of reported_state.hpp. Released names must not change. The
// numbers are never stored or sent.
#pragma once

#include <cstdint>
#include <string_view>

namespace clusterkit {

enum class SinkState : std::uint8_t {
  Running,
  Paused,
  Stuck,
  Standby,
  Starting,
  Restarting,
  Failed,
  Stopped
};

constexpr std::string_view toString(SinkState value) {
  switch (value) {
    case SinkState::Running: return "running";
    case SinkState::Paused: return "paused";
    case SinkState::Stuck: return "stuck";
    case SinkState::Standby: return "standby";
    case SinkState::Starting: return "starting";
    case SinkState::Restarting: return "restarting";
    case SinkState::Failed: return "failed";
    case SinkState::Stopped: return "stopped";
  }
  return {};
}

// A program that reports its hooks is Stuck when it has work, but has finished none for a minute.
enum class ProgramState : std::uint8_t { Running, Stuck, Down };

constexpr std::string_view toString(ProgramState value) {
  switch (value) {
    case ProgramState::Running: return "running";
    case ProgramState::Stuck: return "stuck";
    case ProgramState::Down: return "down";
  }
  return {};
}

// Preparing and Prepared describe the plugin that is to replace the running one.
enum class PluginState : std::uint8_t { Running, Paused, Failed, Preparing, Prepared, Switching };

constexpr std::string_view toString(PluginState value) {
  switch (value) {
    case PluginState::Running: return "running";
    case PluginState::Paused: return "paused";
    case PluginState::Failed: return "failed";
    case PluginState::Preparing: return "preparing";
    case PluginState::Prepared: return "prepared";
    case PluginState::Switching: return "switching";
  }
  return {};
}

enum class RebalanceStatus : std::uint8_t { Idle, Running, Paused };

constexpr std::string_view toString(RebalanceStatus value) {
  switch (value) {
    case RebalanceStatus::Idle: return "idle";
    case RebalanceStatus::Running: return "running";
    case RebalanceStatus::Paused: return "paused";
  }
  return {};
}

// A group is Waiting after a restore. Only the response to a deletion reports Deleted.
enum class GroupStatus : std::uint8_t { Active, Waiting, Paused, Deleting, Deleted };

constexpr std::string_view toString(GroupStatus value) {
  switch (value) {
    case GroupStatus::Active: return "active";
    case GroupStatus::Waiting: return "waiting";
    case GroupStatus::Paused: return "paused";
    case GroupStatus::Deleting: return "deleting";
    case GroupStatus::Deleted: return "deleted";
  }
  return {};
}

// Authority is the certificate of a CA, and AdminToken is the last token with the permission admin=write.
enum class ExpiryKind : std::uint8_t { Certificate, Authority, AdminToken };

constexpr std::string_view toString(ExpiryKind value) {
  switch (value) {
    case ExpiryKind::Certificate: return "certificate";
    case ExpiryKind::Authority: return "authority";
    case ExpiryKind::AdminToken: return "admin_token";
  }
  return {};
}

// A watch reports these in the field `change` while it lists the keys. Other items have a ValueChange::Kind.
enum class WatchMarker : std::uint8_t { Reset, Present, Synced };

constexpr std::string_view toString(WatchMarker value) {
  switch (value) {
    case WatchMarker::Reset: return "reset";
    case WatchMarker::Present: return "present";
    case WatchMarker::Synced: return "synced";
  }
  return {};
}

}  // namespace clusterkit
