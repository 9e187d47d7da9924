#include "discovery/query_template.hpp"

#include <gmock/gmock.h>

#include <stdexcept>

namespace clusterkit::discovery {
namespace {

std::string filled(const std::string& text, const std::string& regexp = "^geo-(.*?)(-([a-z]+))?$") {
  return fillTemplate({.id = "1", .name = "geo-", .isTemplate = true, .regexp = regexp, .service = text},
                      "Geo-web-EU")
      .service;
}

TEST(QueryTemplate, FillsInPartsOfTheName) {
  EXPECT_EQ(filled("${name.full} ${name.prefix} ${ name.suffix }${agent.segment}"), "Geo-web-EU geo- web-EU");
  EXPECT_EQ(filled("${match(0)} ${match(1)} ${match(3)}${match(4)}"), "Geo-web-EU web EU");
  EXPECT_EQ(filled("a${match(0)}", "no match"), "a");
  EXPECT_EQ(filled("$${name.full} $x $"), "${name.full} $x $");
}

TEST(QueryTemplate, RefusesWhatItCannotFillIn) {
  for (const char* text : {"${foo}", "${}", "${name.full", "${match()}", "${match(-1)}", "${match(1) + 1}"})
    EXPECT_THROW(filled(text), std::invalid_argument) << text;
  EXPECT_THROW(filled("web", "("), std::invalid_argument);
}

TEST(QueryTemplate, FillsAllTextsThatSelectAndDropsEmptyTagsIfAsked) {
  const std::string full = "${name.full}";
  PreparedQuery query{.id = "1",
                      .isTemplate = true,
                      .service = full,
                      .tags = {"${match(1)}", full},
                      .nodeMeta = {{"k", full}},
                      .serviceMeta = {{"k", full}},
                      .ignoredChecks = {full},
                      .near = full};
  EXPECT_THAT(fillTemplate(query, "a").tags, testing::ElementsAre("", "a"));
  query.removeEmptyTags = true;
  query = fillTemplate(query, "a");
  EXPECT_THAT(query.tags, testing::ElementsAre("a"));
  EXPECT_EQ(query.nodeMeta["k"] + query.serviceMeta["k"] + query.ignoredChecks[0] + query.near, "aaaa");
}

}  // namespace
}  // namespace clusterkit::discovery
