// The API in front of a cluster at the newest feature level.
#pragma once

#include <string>
#include <vector>

#include "api/support/api_fixture.hpp"
#include "base/json_body.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::http::test {

class ValuesApi : public ApiTest {
 protected:
  ValuesApi() { cluster_.upgrade(); }

  std::uint64_t set(const std::string& key, const std::string& bytes) {
    return cluster_.apply(SetValue{key, bytes, {}}).version;
  }
  // Enables authentication, and returns the header of the token "app", which has these permissions.
  std::string closeWith(std::vector<AccessRule> rules) {
    const std::string secret(43, 's');
    cluster_.apply(CreateToken{"root", secretHash(secret), everyRule(), {}, true});
    cluster_.apply(CreateToken{"app", secretHash(secret), std::move(rules), {}, true});
    EXPECT_TRUE(cluster_.apply(SetAccess{true}).applied());
    return "Authorization: Bearer ck.app." + secret + "\r\n";
  }
};

}  // namespace clusterkit::http::test
