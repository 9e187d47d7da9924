#include "http/common/message.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <stdexcept>

#include "base/text.hpp"

namespace clusterkit::http {
namespace {

template <class Integer>
void appendNumber(std::string& out, std::string_view before, Integer number) {
  std::array<char, 20> digits;
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
  out += before;
  out.append(digits.data(), end);
}

}  // namespace

std::string_view nameOf(Method method) {
  switch (method) {
    case Method::get: return "GET";
    case Method::head: return "HEAD";
    case Method::put: return "PUT";
    case Method::post: return "POST";
    case Method::del: return "DELETE";
    case Method::patch: return "PATCH";
    case Method::options: return "OPTIONS";
    case Method::other: break;
  }
  return "other";
}

const std::string* Headers::find(std::string_view name) const {
  for (const Header& header : list_) {
    if (equalsIgnoreCase(header.name, name)) return &header.value;
  }
  return nullptr;
}

std::size_t Headers::count(std::string_view name) const {
  return static_cast<std::size_t>(std::count_if(
      list_.begin(), list_.end(), [&](const Header& h) { return equalsIgnoreCase(h.name, name); }));
}

Response& Response::with(std::string_view name, std::string value) {
  const auto isControl = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  if (std::any_of(value.begin(), value.end(), isControl)) {
    throw std::invalid_argument("a control character in response header " + std::string(name));
  }
  headers.reserve(4);  // Most responses get two to four.
  headers.push_back({std::string(name), std::move(value)});
  return *this;
}

bool isFromOwnMachine(const Request& request) {
  const std::string& client = request.remoteAddress;
  return client == request.localAddress || client.starts_with("127.") || client == "::1" ||
         client.starts_with("::ffff:127.");
}

std::string_view jsonIn(const Request& request) {
  const std::string* type = request.headers.find("Content-Type");
  if (type != nullptr && !request.body.empty()) {
    const std::string_view media = std::string_view(*type).substr(0, type->find(';'));
    const std::string_view name = media.substr(0, media.find_last_not_of(" \t") + 1);
    // The second is what `curl -d` says of any body. Forms of other sites are refused by their origin.
    if (!equalsIgnoreCase(name, kJson) && !equalsIgnoreCase(name, "application/x-www-form-urlencoded"))
      throw RequestError(ErrorCode::unsupportedMediaType, "the body must be application/json", Applied::no);
  }
  return request.body;
}

Response jsonResponse(std::string body) {
  Response response;
  response.body = Body(std::move(body));
  return response;
}

Response errorResponse(const Error& error) {
  Response response;
  response.status = statusOf(error.code);
  response.body = Body(errorBody(error));
  if (wantsRetryAfter(error.code)) response.with("Retry-After", std::to_string(error.retryAfter.count()));
  if (error.code == ErrorCode::unauthorized) response.with("WWW-Authenticate", "Bearer");
  return response;
}

Error toldTo(Method method, Error error) {
  if (method == Method::get || method == Method::head) error.applied = Applied::notApplicable;
  return error;
}

// Each line brings the end of the one before.
void appendHead(std::string& out, const Response& response, const HeadOptions& options) {
  constexpr std::size_t kUsualHead = 384, kSmallBody = 4096;  // Such a body follows in the same buffer.
  out.reserve(out.size() + kUsualHead + std::min(response.body.view().size(), kSmallBody));
  appendNumber(out, "HTTP/1.1 ", response.status);
  out += ' ';
  out += reasonPhrase(response.status);
  const bool bodiless = response.status == 204 || response.status == 304;
  if (!bodiless) {
    out += "\r\nContent-Type: ";
    out += response.contentType;
    if (options.framing == Framing::length)
      appendNumber(out, "\r\nContent-Length: ", response.body.view().size());
  }
  out += "\r\nDate: ";
  out += options.date;
  out += "\r\nCache-Control: ";
  out += response.cacheControl;
  for (const Header& header : response.headers) {
    out += "\r\n";
    out += header.name;
    out += ": ";
    out += header.value;
  }
  const Position position = response.position.value_or(options.position);
  for (const auto& [name, number] :
       {std::pair(kIndexHeader, position.index.value), std::pair(kEpochHeader, position.epoch.value)}) {
    out += "\r\n";
    out += name;
    appendNumber(out, ": ", number);
  }
  if (!options.keepAlive) out += "\r\nConnection: close";
  if (options.keepAlive && !options.http11) out += "\r\nConnection: keep-alive";
  out += "\r\n\r\n";
}

std::string requestBytes(std::string_view method, std::string_view target, const std::vector<Header>& headers,
                         std::string_view body) {
  std::string out(method);
  out.append(" ").append(target).append(" HTTP/1.1\r\n");
  for (const Header& header : headers)
    out.append(header.name).append(": ").append(header.value).append("\r\n");
  out.append("\r\n").append(body);
  return out;
}

}  // namespace clusterkit::http
