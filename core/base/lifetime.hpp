// Lets a posted task find out that the object it points at is gone. For objects that are destroyed on the
// loop or after it has ended.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

namespace clusterkit {

class Lifetime {
 public:
  using Watch = std::weak_ptr<const char>;
  Watch watch() const { return alive_; }

  // Returns a callback that passes its arguments to `callback` while this Lifetime exists, and does nothing
  // afterwards. Call it on the thread that destroys the owner: it does not keep the owner alive.
  template <class Callback>
  auto guard(Callback callback) const {
    return Guarded<Callback>{alive_, std::move(callback)};
  }

 private:
  template <class Callback>
  struct Guarded {
    Watch alive;
    Callback callback;

    template <class... Arguments>
    requires std::is_invocable_v<Callback&, Arguments...>
    void operator()(Arguments&&... arguments) {
      if (!alive.expired()) callback(std::forward<Arguments>(arguments)...);
    }
  };

  std::shared_ptr<const char> alive_ = std::make_shared<const char>('\0');
};

}  // namespace clusterkit
