#include "consul/filter/selectors.hpp"

#include <utility>

namespace clusterkit::consul::filter {
namespace {

Field text(std::string_view name = {}) { return {name, Field::Type::Text}; }
Field integer(std::string_view name) { return {name, Field::Type::Integer}; }
Field boolean(std::string_view name) { return {name, Field::Type::Boolean}; }
Field mapOf(std::string_view name, const Field& element) { return {name, Field::Type::Map, {element}}; }
Field listOf(std::string_view name, const Field& element) { return {name, Field::Type::List, {element}}; }
Field record(std::string_view name, std::vector<Field> fields) {
  return {name, Field::Type::Record, std::move(fields)};
}

Field addresses(std::string_view name) { return mapOf(name, record({}, {text("Address"), integer("Port")})); }
Field weights(std::string_view name) { return record(name, {integer("Passing"), integer("Warning")}); }

// No service here is a proxy. Clients name these fields to leave proxies out.
Field connect(std::string_view name) { return record(name, {boolean("Native")}); }
Field proxy(std::string_view name) {
  const Field gateway = record("MeshGateway", {text("Mode")});
  const Field upstream =
      record({}, {text("DestinationType"), text("DestinationNamespace"), text("DestinationName"),
                  text("Datacenter"), text("LocalBindAddress"), integer("LocalBindPort"), gateway});
  return record(name,
                {text("DestinationServiceName"), text("DestinationServiceID"), text("LocalServiceAddress"),
                 integer("LocalServicePort"), text("Mode"), listOf("Upstreams", upstream), gateway});
}

}  // namespace

const Field& nodeFields() {
  static const Field fields = record("Node", {text("ID"), text("Node"), text("Address"), text("Datacenter"),
                                              mapOf("TaggedAddresses", text()), mapOf("Meta", text())});
  return fields;
}

const Field& serviceFields() {
  static const Field fields = record(
      "Service", {text("Kind"), text("ID"), text("Service"), listOf("Tags", text()), text("Address"),
                  addresses("TaggedAddresses"), mapOf("Meta", text()), integer("Port"), weights("Weights"),
                  boolean("EnableTagOverride"), proxy("Proxy"), connect("Connect")});
  return fields;
}

const Field& checkFields() {
  static const Field fields =
      record({}, {text("Node"), text("CheckID"), text("Name"), text("Status"), text("Notes"), text("Output"),
                  text("ServiceID"), text("ServiceName"), listOf("ServiceTags", text()), text("Type")});
  return fields;
}

const Field& instanceFields() {
  static const Field fields = record(
      {}, {text("ID"), text("Node"), text("Address"), text("Datacenter"), mapOf("TaggedAddresses", text()),
           mapOf("NodeMeta", text()), text("ServiceKind"), text("ServiceID"), text("ServiceName"),
           listOf("ServiceTags", text()), text("ServiceAddress"), addresses("ServiceTaggedAddresses"),
           mapOf("ServiceMeta", text()), integer("ServicePort"), weights("ServiceWeights"),
           boolean("ServiceEnableTagOverride"), proxy("ServiceProxy"), connect("ServiceConnect")});
  return fields;
}

const Field& healthFields() {
  static const Field fields = record({}, {nodeFields(), serviceFields(), listOf("Checks", checkFields())});
  return fields;
}

}  // namespace clusterkit::consul::filter
