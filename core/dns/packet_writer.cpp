#include "dns/packet_writer.hpp"

#include <new>
#include <optional>

#include "dns/compression.hpp"
#include "dns/ldns.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kQuestionFields = 4, kRecordFields = 10;  // bytes behind the name, without data
constexpr std::size_t kEdnsBytes = 11;
constexpr std::uint16_t kOwnUdpBytes = 4096;  // that we take, for EDNS
constexpr std::uint32_t kRefresh = 3600, kRetry = 600, kExpire = 86'400;

std::string bigEndian(std::uint32_t number, int bytes) {
  std::string out;
  for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) out += static_cast<char>(number >> shift);
  return out;
}

// A record of ldns, and the bytes that it will take.
class SizedRecord {
 public:
  SizedRecord(const std::string& owner, std::uint16_t type)
      : record_(ldns().ldns_rr_new()), bytes_(owner.size() + kRecordFields) {
    const Ldns& l = ldns();
    l.ldns_rr_set_owner(get(), l.ldns_rdf_new_frm_data(LDNS_RDF_TYPE_DNAME, owner.size(), owner.data()));
    l.ldns_rr_set_type(get(), static_cast<ldns_rr_type>(type));
    l.ldns_rr_set_class(get(), LDNS_RR_CLASS_IN);
  }

  void push(ldns_rdf_type type, const std::string& data) {
    ldns().ldns_rr_push_rdf(get(), ldns().ldns_rdf_new_frm_data(type, data.size(), data.data()));
    bytes_ += data.size();
  }
  void moveTo(ldns_pkt* packet, ldns_pkt_section section) {
    ldns().ldns_pkt_push_rr(packet, section, record_.release());
  }
  ldns_rr* get() const { return record_.get(); }
  std::size_t bytes() const { return bytes_; }

 private:
  Owned<ldns_rr> record_;
  std::size_t bytes_;
};

class Writer {
 public:
  Writer(const Asked& asked, Code code, std::uint32_t ttl)
      : ttl_(ttl), most_(asked.most), behindAnswers_(asked.edns ? kEdnsBytes : 0) {
    const Ldns& l = ldns();
    l.ldns_pkt_set_id(packet_.get(), asked.id);
    l.ldns_pkt_set_qr(packet_.get(), true);
    l.ldns_pkt_set_aa(packet_.get(), code == Code::Fine || code == Code::NoSuchName);
    l.ldns_pkt_set_rd(packet_.get(), asked.wantsRecursion);
    l.ldns_pkt_set_rcode(packet_.get(), static_cast<std::uint8_t>(code));
    if (asked.edns) l.ldns_pkt_set_edns_udp_size(packet_.get(), kOwnUdpBytes);
    if (asked.owner.empty()) return;
    SizedRecord question(asked.owner, asked.type);
    l.ldns_rr_set_question(question.get(), true);
    question.moveTo(packet_.get(), LDNS_SECTION_QUESTION);
    names_.note(asked.owner, endOfAnswers_);
    endOfAnswers_ += asked.owner.size() + kQuestionFields;
  }

  void addAuthority(const Record& record) {
    SizedRecord authority = encoded(record);
    behindAnswers_ += authority.bytes();
    authority.moveTo(packet_.get(), LDNS_SECTION_AUTHORITY);
  }

  // Both or neither. False: the packet is full, and takes nothing more.
  bool addAnswer(const Record& record, const Record* ofTarget) {
    SizedRecord answer = encoded(record);
    endOfAnswers_ += answer.bytes();
    if (record.type == Type::Srv) {
      const std::string target = wireName(record.target);
      names_.note(target, endOfAnswers_ - target.size());
    }
    std::optional<SizedRecord> additional;
    if (ofTarget != nullptr) behindAnswers_ += additional.emplace(encoded(*ofTarget)).bytes();
    if (endOfAnswers_ + behindAnswers_ > most_) {
      ldns().ldns_pkt_set_tc(packet_.get(), true);
      return false;
    }
    answer.moveTo(packet_.get(), LDNS_SECTION_ANSWER);
    if (additional) additional->moveTo(packet_.get(), LDNS_SECTION_ADDITIONAL);
    return true;
  }

  std::string bytes() const {
    const Owned<ldns_buffer> buffer(ldns().ldns_buffer_new(endOfAnswers_ + behindAnswers_));
    if (ldns().ldns_pkt2buffer_wire_compress(buffer.get(), packet_.get(), nullptr) != LDNS_STATUS_OK)
      throw std::bad_alloc();
    return {reinterpret_cast<const char*>(buffer->_data), buffer->_position};
  }

 private:
  std::string shortened(const Name& name) const { return names_.shortened(wireName(name)); }

  SizedRecord encoded(const Record& from) const {
    SizedRecord out(shortened(from.name), static_cast<std::uint16_t>(from.type));
    ldns().ldns_rr_set_ttl(out.get(), ttl_);
    switch (from.type) {
      case Type::A: out.push(LDNS_RDF_TYPE_A, from.address); break;
      case Type::Aaaa: out.push(LDNS_RDF_TYPE_AAAA, from.address); break;
      case Type::Txt: out.push(LDNS_RDF_TYPE_STR, static_cast<char>(from.text.size()) + from.text); break;
      case Type::Srv:
        for (const std::uint16_t number : {from.priority, from.weight, from.port})
          out.push(LDNS_RDF_TYPE_INT16, bigEndian(number, 2));
        out.push(LDNS_RDF_TYPE_DNAME, wireName(from.target));  // whole, by RFC 2782
        break;
      case Type::Soa:
        out.push(LDNS_RDF_TYPE_DNAME, shortened(Name{"ns"} + from.target));
        out.push(LDNS_RDF_TYPE_DNAME, shortened(Name{"hostmaster"} + from.target));
        for (const std::uint32_t number : {from.serial, kRefresh, kRetry, kExpire, 0U})
          out.push(LDNS_RDF_TYPE_INT32, bigEndian(number, 4));
        break;
      case Type::Cname:
      case Type::Ns:
      case Type::Ptr: out.push(LDNS_RDF_TYPE_DNAME, shortened(from.target)); break;
      case Type::Any: break;
    }
    return out;
  }

  const Owned<ldns_pkt> packet_{ldns().ldns_pkt_new()};
  const std::uint32_t ttl_;
  const std::size_t most_;
  std::size_t endOfAnswers_ = kHeaderBytes, behindAnswers_;  // an offset, and the bytes behind it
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
