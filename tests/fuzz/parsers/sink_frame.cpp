// Splits the output of a plugin's process into messages. The first byte sets the size of each read.
#include <string>
#include <vector>

#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "isolation/messages.hpp"

namespace clusterkit::isolation {
namespace {

constexpr std::size_t kLargestFuzzedMessage = 4096;

// Returns each message encoded again, and an empty string last if the stream was refused.
std::vector<std::string> framesIn(fuzz::Input input, std::size_t readSize, std::size_t largest) {
  std::vector<std::string> frames;
  FrameReader reader(largest);
  try {
    while (!input.empty()) {
      reader.add(input.take(readSize));
      while (const auto message = reader.next()) frames.push_back(frameOf(*message));
    }
  } catch (const ProcessEnded&) {
    frames.emplace_back();
  }
  return frames;
}

void checkChannel(fuzz::Input input) {
  const std::size_t readSize = 1U + input.byte();
  const std::vector<std::string> frames = framesIn(input, readSize, kLargestFuzzedMessage);
  fuzz::require(frames == framesIn(input, SIZE_MAX, kLargestFuzzedMessage), "the read size does not matter");
  for (const std::string& frame : frames) {
    if (frame.empty()) continue;
    const fuzz::Input again(reinterpret_cast<const std::uint8_t*>(frame.data()), frame.size());
    fuzz::require(framesIn(again, SIZE_MAX, SIZE_MAX) == std::vector{frame}, "a message round-trips");
  }
}

}  // namespace
}  // namespace clusterkit::isolation

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  clusterkit::isolation::checkChannel({data, size});
  return 0;
}
