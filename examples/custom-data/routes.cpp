#include "routes.hpp"

#include <Poco/JSON/Parser.h>
#include <Poco/Net/HTMLForm.h>
#include <Poco/Net/HTTPRequestHandler.h>
#include <Poco/Net/HTTPServerRequest.h>
#include <Poco/Net/HTTPServerResponse.h>
#include <Poco/NumberParser.h>
#include <Poco/StreamCopier.h>
#include <Poco/URI.h>

#include <iostream>
#include <stdexcept>

using Poco::Net::HTTPResponse;
using Poco::Net::HTTPServerRequest;
using Poco::Net::HTTPServerResponse;

namespace {

struct NoSuchRoute : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// What follows `prefix` in the path; empty: another path.
std::string nameAfter(const std::string& path, const std::string& prefix) {
  return path.starts_with(prefix) ? path.substr(prefix.size()) : "";
}

std::string bodyOf(HTTPServerRequest& request) {
  std::string body;
  Poco::StreamCopier::copyToString(request.stream(), body);
  return body;
}

bool readFlag(const std::string& name, const std::string& text) {
  if (text != "true" && text != "false")
    throw std::invalid_argument("flag " + name + ": '" + text + "'; allowed: true or false");
  return text == "true";
}

Poco::Dynamic::Var readSetting(const std::string& name, const std::string& text) {
  try {
    const auto list = Poco::JSON::Parser().parse("[" + text + "]").extract<Poco::JSON::Array::Ptr>();
    if (list->size() == 1 && !list->isNull(0) && !list->isArray(0) && !list->isObject(0)) return list->get(0);
  } catch (const Poco::Exception&) {
    // no JSON: refused below
  }
  throw std::invalid_argument("setting " + name + ": '" + text +
                              "'; allowed: a number, true, false or a text in double quotes");
}

std::uint64_t readNumber(const std::string& text) {
  Poco::UInt64 number = 0;
  if (!Poco::NumberParser::tryParseUnsigned64(text, number) || number == 0)
    throw std::invalid_argument("number: '" + text + "'; allowed: 1, 2, 3 and so on");
  return number;
}

class Handler : public Poco::Net::HTTPRequestHandler {
 public:
  explicit Handler(SharedData& data) : data_(data) {}

  void handleRequest(HTTPServerRequest& request, HTTPServerResponse& response) override {
    try {
      respond(response, HTTPResponse::HTTP_OK, resultOf(request));
    } catch (const NoSuchRoute& error) {
      respond(response, HTTPResponse::HTTP_NOT_FOUND, error.what());
    } catch (const std::invalid_argument& error) {
      respond(response, HTTPResponse::HTTP_BAD_REQUEST, error.what());
    } catch (const clusterkit::NodeError& error) {
      respond(response, HTTPResponse::HTTP_SERVICE_UNAVAILABLE, error.what());
    } catch (const std::exception& error) {
      respond(response, HTTPResponse::HTTP_INTERNAL_SERVER_ERROR, error.what());
    }
  }

 private:
  std::string resultOf(HTTPServerRequest& request) {
    const std::string& method = request.getMethod();
    const std::string path = Poco::URI(request.getURI()).getPath();
    if (method == "GET" && path == "/data") return data_.asJson();
    if (method == "PUT") {
      const std::string flag = nameAfter(path, "/flags/"), setting = nameAfter(path, "/config/");
      if (!flag.empty()) return changed(data_.setFlag(flag, readFlag(flag, bodyOf(request))));
      if (!setting.empty()) return changed(data_.setConfig(setting, readSetting(setting, bodyOf(request))));
    }
    if (method == "POST" && path == "/count") {
      const Poco::Net::HTMLForm query(request);
      const std::string who = query.get("who", "");
      if (who.empty()) throw std::invalid_argument("who: ''; allowed: a name that is the client's own");
      return changed(data_.count(who, readNumber(query.get("number", ""))));
    }
    throw NoSuchRoute(method + " " + path +
                      "; allowed: GET /data, PUT /flags/NAME, PUT /config/NAME, POST /count?who=&number=");
  }

  static std::string changed(std::uint64_t version) {
    return "{\"version\":" + std::to_string(version) + "}";
  }

  static void respond(HTTPServerResponse& response, HTTPResponse::HTTPStatus status,
                      const std::string& text) {
    const std::string line = text + "\n";
    response.setStatusAndReason(status);
    response.setContentType(status == HTTPResponse::HTTP_OK ? "application/json" : "text/plain");
    response.sendBuffer(line.data(), line.size());
  }

  SharedData& data_;
};

}  // namespace

Poco::Net::HTTPRequestHandler* Routes::createRequestHandler(const HTTPServerRequest&) {
  return new Handler(data_);  // the server deletes it after the request
}
