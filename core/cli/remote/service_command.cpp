#include "cli/remote/service_command.hpp"

#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <algorithm>
#include <map>
#include <ostream>

#include "base/json_text.hpp"
#include "cli/common/table.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;

constexpr const char* kRegisterUsage =
    "service register NAME [--id ID] [--node NODE] [--host HOST] [--port PORT] [--tag TAG]... [--meta "
    "KEY=VALUE]... "
    "[--http URL|--tcp HOST:PORT|--ttl TIME|--script PROGRAM] [--interval TIME] [--timeout TIME] "
    "[--deregister-after TIME]";

// NAME, and options with a value each.
class Words {
 public:
  Words(const std::vector<std::string>& arguments, std::string usage,
        std::initializer_list<std::string_view> known)
      : usage_(std::move(usage)) {
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      const std::string& word = arguments[i];
      if (!word.starts_with("--")) {
        if (!name.empty()) fail("'" + word + "' is one name too many");
        name = word;
      } else {
        const std::string option = word.substr(2);
        if (std::find(known.begin(), known.end(), option) == known.end()) fail("'" + word + "' is no option");
        if (++i == arguments.size()) fail(word + " has no value");
        options_.emplace(option, arguments[i]);
      }
    }
    if (name.empty()) fail("NAME is missing");
  }

  std::vector<std::string> all(const std::string& option) const {
    std::vector<std::string> values;
    const auto [first, last] = options_.equal_range(option);
    for (auto at = first; at != last; ++at) values.push_back(at->second);
    return values;
  }
  const std::string* one(const std::string& option) const {
    if (options_.count(option) > 1) fail("--" + option + " is there twice");
    const auto found = options_.find(option);
    return found != options_.end() ? &found->second : nullptr;
  }
  [[noreturn]] void fail(const std::string& what) const {
    throw UsageError(what + "; usage: clusterkit " + usage_);
  }

  std::string name;

 private:
  const std::string usage_;
  std::multimap<std::string, std::string> options_;
};

std::string targetOf(const Words& words) {
  const std::string* id = words.one("id");
  const std::string* node = words.one("node");
  return "/v1/services/" + http::percentEncode(words.name) + "/" +
         http::percentEncode(id ? *id : words.name) + (node ? "?node=" + http::percentEncode(*node) : "");
}

// What is wrong with a value, the node says.
void writeCheck(JsonText& json, const Words& words) {
  const auto has = [&words](const char* option) { return words.one(option) != nullptr; };
  const auto kinds = has("http") + has("tcp") + has("ttl") + has("script");
  if (kinds > 1) words.fail("a service has one of --http, --tcp, --ttl and --script here");
  for (const char* option : {"interval", "timeout", "deregister-after"})
    if (kinds == 0 && has(option))
      words.fail(std::string("--") + option + " needs a check: --http, --tcp, --ttl or --script");
  for (const char* option : {"interval", "timeout"})
    if (has("ttl") && has(option)) words.fail(std::string("--") + option + " does not go with --ttl");
  json.key("checks").beginArray();
  if (kinds == 1) {
    json.beginObject();
    for (const char* option : {"http", "tcp", "ttl", "interval", "timeout"})
      if (const std::string* value = words.one(option)) json.field(option, *value);
    if (const std::string* program = words.one("script"))
      json.key("script").beginArray().string(*program).endArray();
    if (const std::string* time = words.one("deregister-after")) json.field("deregister_after", *time);
    json.endObject();
  }
  json.endArray();
}

std::string bodyOf(const Words& words) {
  JsonText json;
  json.beginObject();
  if (const std::string* address = words.one("host")) json.field("address", *address);
  if (const std::string* port = words.one("port")) {
    const auto number = http::parseDecimal(*port);
    if (!number) words.fail("--port '" + *port + "' is no number");
    json.field("port", *number);
  }
  json.key("tags").beginArray();
  for (const std::string& tag : words.all("tag")) json.string(tag);
  json.endArray().key("meta").beginObject();
  std::map<std::string, std::string> meta;
  for (const std::string& entry : words.all("meta")) {
    const std::size_t equals = entry.find('=');
    if (equals == 0 || equals == std::string::npos)
      words.fail("--meta '" + entry + "': allowed is KEY=VALUE");
    if (!meta.emplace(entry.substr(0, equals), entry.substr(equals + 1)).second)
      words.fail("--meta " + entry.substr(0, equals) + " is there twice");
  }
  for (const auto& [key, value] : meta) json.field(key, value);
  json.endObject();
  writeCheck(json, words);
  json.endObject();
  return json.take();
}

std::string fieldOf(const Object::Ptr& object, const std::string& name) {
  const std::string value = object->get(name).toString();
  return value.empty() ? "-" : value;
}

std::string tagsOf(const Object::Ptr& object) {
  const Array::Ptr tags = object->getArray("tags");
  std::string all;
  for (unsigned i = 0; i < tags->size(); ++i) all += (i == 0 ? "" : ",") + tags->getElement<std::string>(i);
  return all.empty() ? "-" : all;
}

std::string addressOf(const Object::Ptr& instance) {
  const std::string host = fieldOf(instance, "address"), port = fieldOf(instance, "port");
  if (port == "0") return host;
  const bool bareIpv6 = host.find(':') != std::string::npos && host.front() != '[';
  return (bareIpv6 ? "[" + host + "]" : host) + ":" + port;
}

std::string instancesTable(const Object::Ptr& answer) {
  Table table({"ID", "NODE", "ADDRESS", "STATUS", "TAGS", "PROBLEM"});
  const Array::Ptr all = answer->getArray("instances");
  for (unsigned i = 0; i < all->size(); ++i) {
    const Object::Ptr one = all->getObject(i);
    table.add({fieldOf(one, "id"), fieldOf(one, "node"), addressOf(one), fieldOf(one, "status"), tagsOf(one),
               fieldOf(one, "problem")});
  }
  return table.text();
}

std::string servicesTable(const Object::Ptr& answer) {
  Table table({"SERVICE", "PASSING", "WARNING", "CRITICAL", "TAGS"});
  const Array::Ptr all = answer->getArray("services");
  for (unsigned i = 0; i < all->size(); ++i) {
    const Object::Ptr one = all->getObject(i);
    table.add({fieldOf(one, "service"), fieldOf(one, "passing"), fieldOf(one, "warning"),
               fieldOf(one, "critical"), tagsOf(one)});
  }
  return table.text();
}

}  // namespace

void listServices(const Session& session, const std::vector<std::string>& arguments) {
  const std::string name = arguments.empty() ? "" : "/" + http::percentEncode(arguments[0]);
  const std::string body = checked(session.client.get("/v1/services" + name));
  if (session.output == Output::Json) {
    session.out << body << "\n";
    return;
  }
  const auto answer = Poco::JSON::Parser().parse(body).extract<Object::Ptr>();
  session.out << (arguments.empty() ? servicesTable(answer) : instancesTable(answer));
}

void registerService(const Session& session, const std::vector<std::string>& arguments) {
  const Words words(arguments, kRegisterUsage,
                    {"id", "node", "host", "port", "tag", "meta", "http", "tcp", "ttl", "script", "interval",
                     "timeout", "deregister-after"});
  session.out << checked(session.client.put(targetOf(words), bodyOf(words))) << "\n";
}

void deregisterService(const Session& session, const std::vector<std::string>& arguments) {
  const Words words(arguments, "service deregister NAME [--id ID] [--node NODE]", {"id", "node"});
  session.out << checked(session.client.del(targetOf(words))) << "\n";
}

}  // namespace clusterkit::cli
