#include "dns/packet_writer.hpp"

#include <span>
#include <utility>

#include "dns/compression.hpp"

namespace clusterkit::dns {
namespace {

constexpr unsigned kIsResponse = 0x8000, kOpcode = 0x7800, kAuthoritative = 0x0400, kTruncated = 0x0200,
                   kRecursionDesired = 0x0100, kCheckingDisabled = 0x0010, kDnssecOk = 0x8000;
constexpr std::uint16_t kTypeOpt = 41;
constexpr std::uint16_t kOwnUdpBytes = 4096;        // The server announces this UDP size to clients.
constexpr std::uint16_t kUnfragmentedBytes = 1232;  // The server announces this UDP size to recursors.
constexpr std::uint32_t kRefresh = 3600, kRetry = 600, kExpire = 86'400;

std::string bigEndian(std::size_t number, int bytes) {
  std::string out;
  for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) out += static_cast<char>(number >> shift);
  return out;
}

// RFC 1035, 4.1.1.
std::string headerBytes(std::uint16_t id, unsigned flags, std::size_t questions, std::size_t answers,
                        std::size_t authority, std::size_t additional) {
  return bigEndian(id, 2) + bigEndian(flags, 2) + bigEndian(questions, 2) + bigEndian(answers, 2) +
         bigEndian(authority, 2) + bigEndian(additional, 2);
}

// RFC 1035, 4.1.3.
std::string recordBytes(const std::string& owner, Type type, std::uint16_t recordClass, std::uint32_t ttl,
                        const std::string& data) {
  return owner + bigEndian(static_cast<std::uint16_t>(type), 2) + bigEndian(recordClass, 2) +
         bigEndian(ttl, 4) + bigEndian(data.size(), 2) + data;
}

// RFC 6891, 6.1.2.
std::string ednsBytes(std::uint16_t udpBytes, std::uint32_t codeAndFlags) {
  return recordBytes(wireName({}), Type{kTypeOpt}, udpBytes, codeAndFlags, "");
}

class Writer {
 public:
  Writer(const Asked& asked, Code code) : most_(asked.most), hasQuestion_(!asked.owner.empty()) {
    const auto number = static_cast<unsigned>(code);
    flags_ = kIsResponse | (asked.flags & (kOpcode | kRecursionDesired | kCheckingDisabled)) | (number & 15);
    if (code == Code::NoError || code == Code::NxDomain) flags_ |= kAuthoritative;
    if (asked.edns)
      edns_ = ednsBytes(kOwnUdpBytes, (number >> 4 << 24) | (asked.wantsDnssec ? kDnssecOk : 0));
    if (!hasQuestion_) return;
    names_.note(asked.owner, kHeaderBytes);
    reply_.bytes += asked.owner + bigEndian(asked.type, 2) + bigEndian(asked.recordClass, 2);
  }

  void addAnswers(std::span<const Record> records) {
    const auto isAlias = [&records] { return !records.empty() && records[0].type == Type::Cname; };
    for (; isAlias() && (records.size() == 1 || records[1].name != records[0].name);
         records = records.subspan(1))
      if (!addAlias(records[0])) return;
    reply_.alternatives = isAlias();
    const std::size_t begin = reply_.bytes.size();
    for (const Record& record : records) {
      const std::string bytes = encoded(record);
      if (!fitsOrCuts(reply_.alternatives ? begin : reply_.bytes.size(), bytes)) break;
      reply_.pieces.push_back({reply_.bytes.size(), bytes.size()});
      reply_.standings.push_back(record.standing);
      reply_.bytes += bytes;
    }
    pieces_ = records.first(reply_.pieces.size());
    answers_ += reply_.alternatives && !pieces_.empty() ? 1 : pieces_.size();
  }

  void addAuthority(const Record& record) {
    const std::string bytes = encoded(record);
    if (!fitsOrCuts(reply_.bytes.size(), bytes)) return;
    reply_.bytes += bytes;
    ++authority_;
  }

  // The owner name of a glue record points to the target of its SRV record, provided that a pointer can reach
  // every position that the record may be moved to.
  void addGlue() {
    const bool inReach = reply_.bytes.size() <= kFarthestOffset;
    for (std::size_t number = 0; number < pieces_.size(); ++number) {
      const Record& record = pieces_[number];
      const Reply::Piece piece = reply_.pieces[number];
      if (record.glue.empty()) continue;
      const bool points = inReach && record.type == Type::Srv;
      const std::size_t offset = points ? piece.size - wireName(record.target).size() : 0;
      const std::string owner =
          points ? bigEndian(kPointerMark | (piece.at + offset), 2) : shortened(record.target);
      std::string bytes;
      std::vector<Reply::Pointer> pointers;
      for (const std::string& address : record.glue) {
        if (points) pointers.push_back({reply_.bytes.size() + bytes.size(), number, offset});
        bytes += recordBytes(owner, typeOf(address), kClassInternet, record.ttl, address);
      }
      if (!fits(reply_.bytes.size(), bytes)) return;
      reply_.bytes += bytes;
      reply_.pointers.insert(reply_.pointers.end(), pointers.begin(), pointers.end());
      additional_ += record.glue.size();
    }
  }

  Reply finish() && {
    const std::size_t additional = additional_ + (edns_.empty() ? 0 : 1);
    reply_.bytes.replace(0, kHeaderBytes,
                         headerBytes(0, flags_, hasQuestion_ ? 1 : 0, answers_, authority_, additional));
    reply_.bytes += edns_;
    return std::move(reply_);
  }

 private:
  bool fits(std::size_t at, const std::string& bytes) const {
    return at + bytes.size() + edns_.size() <= most_;
  }
  bool fitsOrCuts(std::size_t at, const std::string& bytes) {
    if (!fits(at, bytes)) flags_ |= kTruncated;
    return fits(at, bytes);
  }

  // The alias's target is not compressed, so that later records can point to it.
  bool addAlias(const Record& record) {
    const std::string target = wireName(record.target);
    const std::string bytes =
        recordBytes(shortened(record.name), Type::Cname, kClassInternet, record.ttl, target);
    if (!fitsOrCuts(reply_.bytes.size(), bytes)) return false;
    reply_.bytes += bytes;
    names_.note(target, reply_.bytes.size() - target.size());
    ++answers_;
    return true;
  }

  std::string shortened(const Name& name) const { return names_.shortened(wireName(name)); }

  std::string encoded(const Record& record) const {
    return recordBytes(shortened(record.name), record.type, kClassInternet, record.ttl, dataOf(record));
  }

  std::string dataOf(const Record& record) const {
    switch (record.type) {
      case Type::A:
      case Type::Aaaa: return record.address;
      case Type::Txt: return bigEndian(record.text.size(), 1) + record.text;
      case Type::Srv:  // RFC 2782 forbids compressing the target.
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

  const std::size_t most_;
  const bool hasQuestion_;
  unsigned flags_ = 0;
  std::string edns_;
  Reply reply_{std::string(kHeaderBytes, '\0')};
  std::span<const Record> pieces_;  // the records of reply_.pieces
  std::size_t answers_ = 0, authority_ = 0, additional_ = 0;
  Compression names_;  // This knows only names whose position never changes.
};

}  // namespace

Reply writeReply(const Asked& asked, const Answer& answer) {
  Writer writer(asked, answer.code);
  writer.addAnswers(answer.answers);
  for (const Record& record : answer.authority) writer.addAuthority(record);
  writer.addGlue();
  return std::move(writer).finish();
}

std::string writeQuestion(std::uint16_t id, const Name& name, Type type) {
  return headerBytes(id, kRecursionDesired, 1, 0, 0, 1) + wireName(name) +
         bigEndian(static_cast<std::uint16_t>(type), 2) + bigEndian(kClassInternet, 2) +
         ednsBytes(kUnfragmentedBytes, 0);
}

}  // namespace clusterkit::dns
