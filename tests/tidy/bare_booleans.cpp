// A plugin that scripts/check loads into clang-tidy. It adds the check clusterkit-bare-booleans.
#include <clang-tidy/ClangTidyCheck.h>
#include <clang-tidy/ClangTidyModule.h>

#include <vector>

namespace {

// Returns the arguments of a call, or the positional fields of a braced initializer, as they were written.
std::vector<const clang::Expr*> argumentsOf(const clang::Expr& expression) {
  if (const auto* call = llvm::dyn_cast<clang::CallExpr>(&expression))
    return {call->getArgs(), call->getArgs() + call->getNumArgs()};
  if (const auto* call = llvm::dyn_cast<clang::CXXConstructExpr>(&expression))
    return {call->getArgs(), call->getArgs() + call->getNumArgs()};
  const auto& list = llvm::cast<clang::InitListExpr>(expression);
  if (!list.getType()->isRecordType()) return {};  // The elements of an array have no names.
  const clang::InitListExpr& written = list.getSyntacticForm() != nullptr ? *list.getSyntacticForm() : list;
  return {written.getInits(), written.getInits() + written.getNumInits()};
}

// Returns whether the argument is `true` or `false` in our own source, without a comment such as /*name=*/.
bool isBareBoolean(const clang::Expr& argument, const clang::SourceManager& sources) {
  const auto* literal = llvm::dyn_cast<clang::CXXBoolLiteralExpr>(argument.IgnoreImplicit());
  if (literal == nullptr) return false;
  const clang::SourceLocation location = sources.getSpellingLoc(literal->getLocation());
  const auto [file, offset] = sources.getDecomposedLoc(location);
  return !sources.isInSystemHeader(location) &&
         !sources.getBufferData(file).take_front(offset).ends_with("=*/");
}

// Finds two bare booleans in a row, as in change(false, true). A reader cannot tell which is which.
class BareBooleans final : public clang::tidy::ClangTidyCheck {
 public:
  using ClangTidyCheck::ClangTidyCheck;

  void registerMatchers(clang::ast_matchers::MatchFinder* finder) override {
    finder->addMatcher(clang::ast_matchers::callExpr().bind("site"), this);
    finder->addMatcher(clang::ast_matchers::cxxConstructExpr().bind("site"), this);
    finder->addMatcher(clang::ast_matchers::initListExpr().bind("site"), this);
  }

  void check(const clang::ast_matchers::MatchFinder::MatchResult& match) override {
    bool followsOne = false;
    for (const clang::Expr* argument : argumentsOf(*match.Nodes.getNodeAs<clang::Expr>("site"))) {
      const bool isBare = argument != nullptr && isBareBoolean(*argument, *match.SourceManager);
      if (isBare && followsOne) {
        diag(match.SourceManager->getSpellingLoc(argument->getBeginLoc()),
             "two bare booleans in a row; name them, or use an enum or a factory");
        return;
      }
      followsOne = isBare;
    }
  }
};

class Checks final : public clang::tidy::ClangTidyModule {
 public:
  void addCheckFactories(clang::tidy::ClangTidyCheckFactories& factories) override {
    factories.registerCheck<BareBooleans>("clusterkit-bare-booleans");
  }
};

const clang::tidy::ClangTidyModuleRegistry::Add<Checks> checks("clusterkit", "");

}  // namespace
