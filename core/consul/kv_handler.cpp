#include "consul/kv_handler.hpp"

#include <memory>

#include "api/common/list_size.hpp"
#include "api/common/session_permissions.hpp"
#include "cluster/model/consul_values.hpp"
#include "consul/reads.hpp"
#include "consul/wire/entries.hpp"
#include "consul/wire/errors.hpp"
#include "consul/writes.hpp"
#include "http/server/compression.hpp"

namespace clusterkit::consul {
namespace {

using Kind = ConsulChange::Kind;

std::string keyOf(const http::Call& call) { return call.path.empty() ? std::string() : call.path.front(); }

std::string requiredKey(const http::Call& call) {
  std::string key = keyOf(call);
  if (key.empty()) http::refuseRequest("Missing key name");
  return key;
}

http::Response absent() {
  http::Response response;
  response.status = 404;
  return response;
}

http::Response entryResponse(const ClusterState& state, const std::string& key) {
  const ConsulValue* value = state.consulValues.find(key);
  if (value == nullptr) return absent();
  JsonText json;
  json.beginArray();
  writeEntry(json, key, *value, holderOf(state, key));
  http::Response response = http::jsonResponse(json.endArray().take());
  // Compressing one value would take several times as long as reading it.
  if (response.body.view().size() >= http::kMinGzipBytes) response.cacheControl = http::kNoStoreNoTransform;
  return response;
}

// The bytes are untrusted, so a browser must show them as text, if at all.
http::Response rawResponse(const ClusterState& state, const std::string& key) {
  const ConsulValue* value = state.consulValues.find(key);
  if (value == nullptr) return absent();
  http::Response response;
  response.contentType = "text/plain";
  response.body = http::Body(value->bytes.pointer());
  response.with("X-Content-Type-Options", "nosniff").with("Content-Security-Policy", "sandbox");
  return response;
}

// Clients expect 404 for an empty list, except for the list of all keys.
http::Response listResponse(std::string list, bool mayBeEmpty) {
  return list == "[]" && !mayBeEmpty ? absent() : http::jsonResponse(std::move(list));
}

Subject oneKey(const std::string& key, http::Response (*answer)(const ClusterState&, const std::string&)) {
  return {{.subjects = {http::subjectOf(http::Topic::ConsulValue, key)}},
          [key](const ClusterState& state) { return keyIndex(state, key); },
          [key, answer](const ClusterState& state) { return answer(state, key); }};
}

Subject treeBelow(const std::string& prefix, std::function<http::Response(const ClusterState&)> respond) {
  const auto index = std::make_shared<TreeIndex>(prefix);
  const auto isLarge = [prefix](const ClusterState& state) {
    return http::isLargeRange(state.consulValues, prefix);
  };
  return {{.prefixes = {http::subjectOf(http::Topic::ConsulValue, prefix)}},
          [index](const ClusterState& state) { return index->at(state); },
          std::move(respond),
          isLarge,
          [index, isLarge](const ClusterState& state) { return index->needsScan(state) && isLarge(state); }};
}

Respond answerFor(std::string session) {
  return [session = std::move(session)](const Outcome& outcome) {
    if (outcome.code == OutcomeCode::NoSession)
      fail(session.empty() ? "missing session" : "invalid session \"" + session + "\"");
    return trueOrFalse(outcome);
  };
}

}  // namespace

void KvHandler::addTo(http::Router& router) {
  using http::Method;
  using http::RequiredAccess;
  // A body is the raw value. Only transactions use base64.
  const auto get = [this](http::Call& call) { this->get(call); };
  const auto put = [this](http::Call& call) { this->put(call); };
  const auto remove = [this](http::Call& call) { this->remove(call); };
  router.add({Method::get, "/v1/kv/{key...}", RequiredAccess::readKey(), 0, get});
  router.add({Method::put, "/v1/kv/{key...}", RequiredAccess::writeKey(), kMaxConsulValueBytes, put});
  router.add({Method::del, "/v1/kv/{key...}", RequiredAccess::writeKey(), 0, remove});
  for (const char* all : {"/v1/kv", "/v1/kv/"}) {
    router.add({Method::get, all, RequiredAccess::read(AccessArea::Values), 0, get});
    router.add({Method::put, all, RequiredAccess::write(AccessArea::Values), kMaxConsulValueBytes, put});
    router.add({Method::del, all, RequiredAccess::write(AccessArea::Values), 0, remove});
  }
}

void KvHandler::get(http::Call& call) const {
  const Parameters parameters(call.request.query);
  const std::string key = keyOf(call);
  if (parameters.has("keys")) {
    // Consul also accepts the misspelled name, and old clients send it.
    const std::string separator = parameters.text(parameters.has("separator") ? "separator" : "seperator");
    const auto list = [key, separator](const ClusterState& state) {
      return listResponse(keysBelow(state, key, separator), key.empty());
    };
    return respondToRead(api_, call, parameters, treeBelow(key, list));
  }
  if (parameters.has("recurse")) {
    const auto list = [key](const ClusterState& state) {
      return listResponse(entriesBelow(state, key), false);
    };
    return respondToRead(api_, call, parameters, treeBelow(key, list));
  }
  respondToRead(api_, call, parameters,
                oneKey(requiredKey(call), parameters.has("raw") ? rawResponse : entryResponse));
}

void KvHandler::put(http::Call& call) const {
  const Parameters parameters(call.request.query);
  if (parameters.has("cas") + parameters.has("acquire") + parameters.has("release") > 1)
    http::refuseRequest("Conflicting flags: only one of cas, acquire and release is possible");
  ConsulChange change{Kind::Set, requiredKey(call), call.request.body, parameters.number("flags").value_or(0),
                      parameters.number("cas")};
  if (parameters.has("acquire")) {
    change.kind = Kind::Lock;
    change.session = parameters.text("acquire");
    http::authorizeSession(call, *api_.reader.state(), http::SessionUse::Lock, change.session);
    Respond response = answerFor(change.session);
    return proposeLocks(api_, call, ChangeConsulValues{{std::move(change)}}, std::move(response));
  }
  if (parameters.has("release")) {
    change.kind = Kind::Unlock;
    change.session = parameters.text("release");
  }
  Respond response = answerFor(change.session);
  propose(api_, call, ChangeConsulValues{{std::move(change)}}, std::move(response));
}

void KvHandler::remove(http::Call& call) const {
  const Parameters parameters(call.request.query);
  if (parameters.has("recurse")) {
    if (parameters.has("cas")) http::refuseRequest("Conflicting flags: cas and recurse");
    return propose(api_, call, ChangeConsulValues{{{Kind::DeleteTree, keyOf(call)}}}, trueOrFalse);
  }
  ConsulChange change{Kind::Delete, requiredKey(call), {}, 0, parameters.number("cas")};
  propose(api_, call, ChangeConsulValues{{std::move(change)}}, trueOrFalse);
}

}  // namespace clusterkit::consul
