#include "dns/packet_writer.hpp"

#include "dns/compression.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::uint16_t kIsResponse = 0x8000, kAuthoritative = 0x0400, kTruncated = 0x0200,
                        kRecursionDesired = 0x0100;
constexpr std::uint16_t kClassInternet = 1, kTypeOpt = 41;
constexpr std::uint16_t kOwnUdpBytes = 4096;  // that we take, for EDNS
constexpr std::uint32_t kRefresh = 3600, kRetry = 600, kExpire = 86'400;

std::string bigEndian(std::size_t number, int bytes) {
  std::string out;
  for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) out += static_cast<char>(number >> shift);
  return out;
}

// RFC 1035, 4.1.3.
std::string recordBytes(const std::string& owner, std::uint16_t type, std::uint16_t recordClass,
                        std::uint32_t ttl, const std::string& data) {
  return owner + bigEndian(type, 2) + bigEndian(recordClass, 2) + bigEndian(ttl, 4) +
         bigEndian(data.size(), 2) + data;
}

struct PacketSection {
  std::string bytes;
  std::size_t records = 0;

  void add(const std::string& record) {
    bytes += record;
    if (!record.empty()) ++records;
  }
};

class Writer {
 public:
  Writer(const Asked& asked, Code code, std::uint32_t ttl)
      : id_(asked.id), ttl_(ttl), most_(asked.most), flags_(kIsResponse | static_cast<unsigned>(code)) {
    if (code == Code::Fine || code == Code::NoSuchName) flags_ |= kAuthoritative;
    if (asked.wantsRecursion) flags_ |= kRecursionDesired;
    if (asked.edns) edns_.add(recordBytes(wireName({}), kTypeOpt, kOwnUdpBytes, 0, ""));  // RFC 6891, 6.1.2
    if (asked.owner.empty()) return;
    names_.note(asked.owner, kHeaderBytes);
    question_.add(asked.owner + bigEndian(asked.type, 2) + bigEndian(kClassInternet, 2));
  }

  void addAuthority(const Record& record) { authority_.add(encoded(record)); }

  // Both or neither. False: the packet is full, and takes nothing more.
  bool addAnswer(const Record& record, const Record* ofTarget) {
    const std::string answer = encoded(record);
    const std::size_t end = kHeaderBytes + question_.bytes.size() + answers_.bytes.size() + answer.size();
    if (record.type == Type::Srv) {
      const std::string target = wireName(record.target);
      names_.note(target, end - target.size());
    }
    const std::string additional = ofTarget != nullptr ? encoded(*ofTarget) : "";
    const std::size_t behind = authority_.bytes.size() + additional_.bytes.size() + edns_.bytes.size();
    if (end + behind + additional.size() > most_) {
      flags_ |= kTruncated;
      return false;
    }
    answers_.add(answer);
    additional_.add(additional);
    return true;
  }

  std::string bytes() const {
    return bigEndian(id_, 2) + bigEndian(flags_, 2) + bigEndian(question_.records, 2) +
           bigEndian(answers_.records, 2) + bigEndian(authority_.records, 2) +
           bigEndian(additional_.records + edns_.records, 2) + question_.bytes + answers_.bytes +
           authority_.bytes + additional_.bytes + edns_.bytes;
  }

 private:
  std::string shortened(const Name& name) const { return names_.shortened(wireName(name)); }

  std::string encoded(const Record& record) const {
    return recordBytes(shortened(record.name), static_cast<std::uint16_t>(record.type), kClassInternet, ttl_,
                       dataOf(record));
  }

  std::string dataOf(const Record& record) const {
    switch (record.type) {
      case Type::A:
      case Type::Aaaa: return record.address;
      case Type::Txt: return bigEndian(record.text.size(), 1) + record.text;
      case Type::Srv:  // the target is whole, by RFC 2782
        return bigEndian(record.priority, 2) + bigEndian(record.weight, 2) + bigEndian(record.port, 2) +
               wireName(record.target);
      case Type::Soa:
        return shortened(Name{"ns"} + record.target) + shortened(Name{"hostmaster"} + record.target) +
               bigEndian(record.serial, 4) + bigEndian(kRefresh, 4) + bigEndian(kRetry, 4) +
               bigEndian(kExpire, 4) + bigEndian(0, 4);
      case Type::Cname:
      case Type::Ns:
      case Type::Ptr: return shortened(record.target);
      case Type::Any: break;
    }
    return {};
  }

  const std::uint16_t id_;
  const std::uint32_t ttl_;
  const std::size_t most_;
  unsigned flags_;
  PacketSection question_, answers_, authority_, additional_, edns_;
  Compression names_;
};

}  // namespace

std::string writePacket(const Asked& asked, const Answer& answer, std::uint32_t ttl) {
  Writer writer(asked, answer.code, ttl);
  for (const Record& record : answer.authority) writer.addAuthority(record);
  auto additional = answer.additional.begin();
  for (const Record& record : answer.answers) {
    const bool hasOne = additional != answer.additional.end() && additional->name == record.target;
    if (!writer.addAnswer(record, hasOne ? &*additional++ : nullptr)) break;
  }
  return writer.bytes();
}

}  // namespace clusterkit::dns
