// The plugin that scripts/check loads into clang-tidy. It adds the check clusterkit-bare-booleans, and keeps
// all checks out of the system's headers. The two share a file, because clang's headers take long to compile.
//
// clang-tidy reports nothing in those headers, but spends most of its time on them: it instantiates their
// templates, and runs every check on the result. With this plugin the parser skips their function bodies,
// except those that it needs for a constant or a deduced type, and the checks visit only our declarations.
// The analyzer therefore treats most calls into a library as calls of an unknown function.
#include <clang-tidy/ClangTidyCheck.h>
#include <clang-tidy/ClangTidyModule.h>
#include <clang-tidy/ClangTidyModuleRegistry.h>
#include <clang/AST/ASTConsumer.h>
#include <clang/AST/ASTContext.h>
#include <clang/Frontend/CompilerInstance.h>
#include <clang/Frontend/FrontendPluginRegistry.h>

#include <memory>
#include <string>
#include <vector>

namespace {

bool isInSystemHeader(const clang::Decl& declaration) {
  const clang::SourceLocation location = declaration.getLocation();
  return location.isValid() && declaration.getASTContext().getSourceManager().isInSystemHeader(location);
}

class Consumer final : public clang::ASTConsumer {
 public:
  bool shouldSkipFunctionBody(clang::Decl* declaration) override { return isInSystemHeader(*declaration); }

  void HandleTranslationUnit(clang::ASTContext& context) override {
    std::vector<clang::Decl*> ours;
    // Precompiled headers count as system headers, so their declarations need not be loaded.
    for (clang::Decl* declaration : context.getTranslationUnitDecl()->noload_decls())
      if (!isInSystemHeader(*declaration)) ours.push_back(declaration);
    context.setTraversalScope(ours);
  }
};

class SkipSystemHeaders final : public clang::PluginASTAction {
 public:
  std::unique_ptr<clang::ASTConsumer> CreateASTConsumer(clang::CompilerInstance& compiler,
                                                        llvm::StringRef) override {
    compiler.getFrontendOpts().SkipFunctionBodies = true;
    return std::make_unique<Consumer>();
  }
  bool ParseArgs(const clang::CompilerInstance&, const std::vector<std::string>&) override { return true; }
  ActionType getActionType() override { return AddBeforeMainAction; }
};

const clang::FrontendPluginRegistry::Add<SkipSystemHeaders> registration("skip-system-headers", "");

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
         !sources.getBufferData(file).take_front(offset).endswith("=*/");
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
