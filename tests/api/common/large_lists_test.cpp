// Large lists are written on the render thread. Small ones are not, so they never wait behind large ones.
#include <gmock/gmock.h>

#include "api/common/list_size.hpp"
#include "api/support/api_fixture.hpp"
#include "http/support/render_thread.hpp"

namespace clusterkit::http::test {
namespace {

class LargeLists : public ApiTest {
 protected:
  LargeLists() { cluster_.upgrade(); }

  void expectOnlyOffloaded(const std::string& large, const std::string& itsContent,
                           const std::vector<std::string>& small) {
    for (const std::string& target : small) EXPECT_EQ(get(target).status, 200) << target;
    EXPECT_FALSE(hasRenderThread());
    EXPECT_THAT(get(large).body, testing::HasSubstr(itsContent));
    EXPECT_TRUE(hasRenderThread());
  }
};

TEST_F(LargeLists, APageWithLargeValuesIsOffloaded) {
  cluster_.apply(SetValue{"a", std::string(kMaxInlineBytes, 'x') + "end", {}});
  cluster_.apply(SetValue{"b", "small", {}});
  expectOnlyOffloaded("/v1/kv?values=true", "xend", {"/v1/kv?limit=1000", "/v1/kv?values=true&after=a"});
  EXPECT_NE(get("/v1/kv?values=true&consistency=local").header("X-ClusterKit-Age-Ms"), "");
}

TEST_F(LargeLists, TheMapOfALargeGroupIsOffloaded) {
  cluster_.apply(SetGroup{"small", 4});
  cluster_.apply(SetGroup{"large", 1000});
  expectOnlyOffloaded("/v1/groups/large", "999", {"/v1/groups", "/v1/groups/small"});
}

TEST_F(LargeLists, AServiceWithManyInstancesIsOffloaded) {
  const auto add = [this](const std::string& name, std::size_t number) {
    ServiceRecord service;
    service.node = "node-1";
    service.spec.service = name;
    service.spec.id = name + "-" + std::to_string(number);
    return cluster_.apply(RegisterService{service}).applied();
  };
  for (std::size_t i = 0; i <= kMaxInlineEntries; ++i) ASSERT_TRUE(add("web", i));
  ASSERT_TRUE(add("db", 0));
  expectOnlyOffloaded("/v1/services/web", "web-256", {"/v1/services/db", "/v1/services/none"});
  EXPECT_THAT(get("/v1/services").body, testing::HasSubstr(R"("instances":257)"));
}

}  // namespace
}  // namespace clusterkit::http::test
