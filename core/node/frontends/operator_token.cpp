#include "node/frontends/operator_token.hpp"

#include "api/common/access_gate.hpp"
#include "cluster/codec/token_text.hpp"
#include "os/random.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {

OperatorToken writeOperatorToken(const std::filesystem::path& directory, const NodeId& node) {
  const std::string name = std::string(http::kOperatorToken) + node;
  const std::string text = tokenText(name, randomBytes(kSecretBytes));
  replaceFile(directory / kOperatorTokenFile, text + "\n", {.sync = false});
  return {name, secretHash(parseToken(text)->secret)};
}

}  // namespace clusterkit
