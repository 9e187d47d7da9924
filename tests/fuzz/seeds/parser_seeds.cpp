// The seeds of the targets in ../parsers.
#include "cli/values/export_format.hpp"
#include "cluster/codec/event_codec.hpp"
#include "dns/packet_writer.hpp"
#include "events/backlog/chunk.hpp"
#include "fuzz/seeds/seeds.hpp"
#include "isolation/messages.hpp"
#include "log/wire/codec.hpp"
#include "plugins/transport-tls/frame.hpp"

namespace clusterkit::fuzz {
namespace {

std::string backlogRecords() {
  ClusterEvent event;
  event.seq = EventSeq(2);
  event.body = ValueChange{"key", 1, 1};
  std::string records;
  appendChunkRecord(records, encodeEvent(event));
  return records;
}

std::vector<Seed> dnsSeeds() {
  using dns::Type;
  const auto query = [](const char* name, Type type) {
    return Seed{"dns_query", name, dns::writeQuestion(7, dns::labelsOf(name), type)};
  };
  return {query("_web._tcp.consul", Type::Srv),      query("eu.web.service.dc1.consul", Type::Aaaa),
          query("alias.service.consul", Type::A),    query("loop.service.consul", Type::Srv),
          query("n1.node.consul", Type::Any),        query("p1.partition.consul", Type::Srv),
          query("0000002a.key.consul", Type::A),     query("0a000001.addr.consul", Type::A),
          query("1.0.0.10.in-addr.arpa", Type::Ptr), query("consul", Type::Any)};
}

std::vector<Seed> etcdSeeds() {
  const auto withoutChecksum = [](const std::string& bytes) { return bytes.substr(0, bytes.size() - 8); };
  // This encodes a protobuf field of less than 128 bytes.
  const auto nested = [](int number, const std::string& bytes) {
    return std::string{static_cast<char>(number << 3 | 2), static_cast<char>(bytes.size())} + bytes;
  };
  const etcd::Members members{1, {{1, "10.0.0.1:9080", "key"}}, {2}};
  etcd::Batch batch;
  batch.entries = {{{}, etcd::EntryType::Members, etcd::encode(members)},
                   {{}, etcd::EntryType::Command, "a"}};
  for (const etcd::Entry& entry : batch.entries) batch.after = batch.after.next(1, entry.type, entry.data);
  batch.body = etcd::encodeBody(batch);
  const std::string header = nested(1, "\x08\x01\x18\x07"), record = nested(1, "key") + nested(5, "value");
  return {
      {"etcd_record", "batch", etcd::encodeBatch(batch)},
      {"etcd_record", "manifest",
       withoutChecksum(etcd::encode(etcd::Manifest{{batch.after, members}, 1, 2, 3}))},
      {"etcd_record", "leader", withoutChecksum(etcd::encode(etcd::Leader{1, 2, 3, 4}))},
      {"etcd_record", "owner", etcd::encodeOwner(7)},
      {"etcd_response", "range", header + "\x10\x01" + nested(3, nested(1, nested(2, record)))},
      {"etcd_response", "watch", header + nested(11, nested(2, record))},
      {"etcd_response", "status", header + nested(2, "3.5.0") + nested(8, "alarm:NOSPACE")},
  };
}

std::vector<Seed> streamSeeds() {
  namespace wire = tls_transport;
  const auto sized = [](const std::string& bytes) {
    return std::string{static_cast<char>(bytes.size()), 0} + bytes;
  };
  // Byte 70 is in the head of the second frame. An entry without data has 20 bytes.
  const std::string damaged = std::string{70, 0} + sized("\x01") + sized(std::string(20, 0)) + sized("body");
  return {
      {"tls_frame", "hello",
       "\x02" + wire::frameOf(wire::FrameKind::Hello, {1, 2, 3, 0}) + wire::frameOf(wire::FrameKind::Ping)},
      {"backlog_chunk", "records", backlogRecords()},
      {"backlog_chunk", "name", chunkName({EventSeq(1), EventSeq(9), ClusterId(7)})},
      {"sink_frame", "reports",
       "\x02" + isolation::frameOf(isolation::LogLine{1, "event", {{"key", "text"}}}) +
           isolation::frameOf(isolation::Measure{1, "name", "help", {{"label", "value"}}, 7}) +
           isolation::frameOf(isolation::Answer{1, 0, "done"}) +
           isolation::frameOf(isolation::TrialResult{
               .member = 1, .wrote = true, .reachedEngine = true, .problem = 2, .text = "text"})},
      {"sqlite_log", "salted", '\1' + damaged},
      {"sqlite_log", "unsalted", '\0' + damaged},
  };
}

std::vector<Seed> userInputSeeds() {
  return {
      {"short_text", "address", "[::1]:8080"},
      {"short_text", "url", "https://node-1.example:8443/a/../b?c#d"},
      {"short_text", "duration", "1.5ms"},
      {"short_text", "size", "8388607TiB"},
      {"short_text", "permission", "values:app/=write"},
      {"cli_input", "export", "[" + cli::exportedJson({"a", "value", "30s"}) + "]"},
      {"cli_input", "transaction", "mod(\"a\") = \"12\"\n\nput a \"b c\" --ttl 3s\ndel t/ --prefix\nget a"},
      {"consul_body", "service",
       R"({"Name":"web","Port":80,"Tags":["eu"],"Meta":{"a":"b"},"Weights":{"Passing":2},)"
       R"("TaggedAddresses":{"lan":{"Address":"10.0.0.1"}},"Check":{"TTL":"1m30s","Status":"passing"},)"
       R"("Checks":[{"HTTP":"http://localhost/","Interval":"5s","Timeout":1000000000,"Header":{"A":["b"]}}]})"},
      {"consul_body", "transaction",
       R"([{"KV":{"Verb":"cas","Key":"a","Value":"Yg==","Index":0}},{"KV":{"Verb":"get-tree"}},)"
       R"({"KV":{"Verb":"get","Key":"a"}},{"KV":{"Verb":"delete","Key":"a"}}])"},
      {"consul_body", "query",
       R"({"Name":"q","Template":{"Type":"name_prefix_match","Regexp":"^q"},"DNS":{"TTL":"10s"},)"
       R"("Service":{"Service":"web","Tags":["eu"],"NodeMeta":{"a":"b"},"Failover":{"NearestN":2}}})"},
  };
}

std::vector<Seed> nodeOutputSeeds() {
  return {
      {"folder_record", "member",
       R"({"format":1,"store":"sqlite","consensus":"raft","transport":"zmq","member":true,)"
       R"("cluster":"0000000000000007","store_options":{"a":"b"},"store_secrets":["c"],)"
       R"("leftovers":["store-x.data"],"peers":["n2:8080"],"failed_store":"x","store_failure":"y"})"},
      {"client_response", "map",
       R"({"cursor":"a","cluster":{"id":"7","nodes":[{"id":"n1","ip":":80","status":"active"}],)"
       R"("partition_map":{"partitions":{"p0":{"id":"p0","primary_node":"n1"},"p1":{"id":"p1"}}}}})"
       "\n"
       R"({"cursor":"b","full":false,)"
       R"("cluster":{"id":"7","partition_map":{"partitions":{"p1":{"id":"p1","epoch":2}}}}})"},
      {"client_response", "group",
       R"({"cursor":"a","cluster_id":"0000000000000007","version":1,"kind":"numbered","partition_count":1,)"
       R"("workers":[{"id":"w"}],"partitions":[{"partition":"p0","state":"held","epoch":1,"worker":"w"}]})"
       "\n"
       R"({"cursor":"a","cluster_id":"0000000000000007","version":2,"kind":"tasks","full":false,)"
       R"("removed_partitions":["p0"]})"},
      {"client_response", "events",
       R"({"last_seq":7,"events":[{"seq":7,"type":"value_change","index":30,"epoch":5,)"
       R"("timestamp":"2026-01-31T12:03:00.000000002Z","key":"}\"]{"}]})"},
  };
}

}  // namespace

std::vector<Seed> parserSeeds() {
  std::vector<Seed> all;
  for (const auto& some : {dnsSeeds(), etcdSeeds(), streamSeeds(), userInputSeeds(), nodeOutputSeeds()})
    all.insert(all.end(), some.begin(), some.end());
  return all;
}

}  // namespace clusterkit::fuzz
