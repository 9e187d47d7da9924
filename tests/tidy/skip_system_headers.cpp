// A clang plugin that scripts/check loads into clang-tidy. It keeps the checks out of the system's headers.
//
// clang-tidy reports nothing in those headers, but spends most of its time on them: it instantiates their
// templates, and runs every check on the result. With this plugin the parser skips their function bodies,
// except those that it needs for a constant or a deduced type, and the checks visit only our declarations.
// The analyzer therefore treats most calls into a library as calls of an unknown function.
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

}  // namespace
