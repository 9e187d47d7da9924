// Every key of the core with its help, what is allowed, and its default: as a sample configuration and as a page.
// The files config/clusterkit.ini, config/clusterkit.xml and docs/reference/configuration.md are exactly these
// texts. [any] pure
#pragma once

#include <string>

namespace clusterkit {

std::string sampleIni();
std::string sampleXml();
std::string referencePage();

}  // namespace clusterkit
