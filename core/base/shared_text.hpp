// Text that does not change and is not copied: whoever copies this shares it. Any thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace clusterkit {

class SharedText {
 public:
  SharedText() : text_(none()) {}
  SharedText(std::string text) : text_(std::make_shared<const std::string>(std::move(text))) {}
  SharedText(const char* text) : SharedText(std::string(text)) {}
  SharedText(std::string_view text) : SharedText(std::string(text)) {}

  const std::string& operator*() const { return *text_; }
  const std::string* operator->() const { return text_.get(); }
  operator std::string_view() const { return *text_; }
  bool empty() const { return text_->empty(); }
  std::size_t size() const { return text_->size(); }
  const std::shared_ptr<const std::string>& pointer() const { return text_; }

 private:
  static const std::shared_ptr<const std::string>& none() {
    static const auto text = std::make_shared<const std::string>();
    return text;
  }

  std::shared_ptr<const std::string> text_;  // never null, unless moved from
};

}  // namespace clusterkit
