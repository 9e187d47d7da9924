// Records that consist of a head and one of several bodies (`oneof` in the schema).
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "cluster/fields/record_fields.hpp"

namespace clusterkit::fields {

struct NoHead {};
auto tableOf(Type<NoHead>) -> Table<>;

// OneOfRecords encodes and decodes such a record. The bodies are the alternatives of the variant `Bodies`,
// and alternative k is field `first` + k. Only the first `kinds` alternatives are ever encoded.
template <class Head, std::size_t first, class Bodies, std::size_t kinds = std::variant_size_v<Bodies>>
struct OneOfRecords {
  // Opened is a decoded head together with the body, which is still encoded.
  struct Opened : Head {
    AnyRecord body;
  };
  using Fields = typename TableOf<Head>::template With<OneOf<first, kinds, &Opened::body>>;

  static std::string encode(const Head& head, const Bodies& bodies) {
    return std::visit(
        [&]<class Body>(const Body& body) {
          const Tag tag = makeTag(first + bodies.index(), WireType::Bytes);
          const std::size_t size = TableOf<Body>::size(body);
          std::string bytes(TableOf<Head>::size(head) + sizeWithLength(tag, size), '\0');
          auto* at = TableOf<Head>::write(head, reinterpret_cast<std::uint8_t*>(bytes.data()));
          TableOf<Body>::write(body, writeLength(tag, size, at));
          return bytes;
        },
        bodies);
  }
  // These functions return false for bytes that encode() of this version cannot have written.
  static bool open(std::string_view bytes, Opened& out) { return Fields::read(bytes, out); }
  static bool decode(const AnyRecord& in, Bodies& out) {
    return [&]<std::size_t... kind>(std::index_sequence<kind...>) {
      return ((in.kind == kind && fields::decode(in.bytes, out.template emplace<kind>())) || ...);
    }
    (std::make_index_sequence<kinds>());
  }
  static bool decode(std::string_view bytes, Head& head, Bodies& body) {
    Opened opened;
    if (!open(bytes, opened) || !decode(opened.body, body)) return false;
    head = opened;
    return true;
  }
};

}  // namespace clusterkit::fields
