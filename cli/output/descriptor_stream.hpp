// Blocking streams on descriptors. Unlike the streams of the C++ library, they never lose an error: a failed
// read or write throws at once.
#pragma once

#include <iostream>
#include <streambuf>
#include <string>
#include <system_error>
#include <vector>

namespace clusterkit::cli {

// Its message is such as "standard output: No space left on device", and code() is the errno. EPIPE means
// that the reader has gone.
using StreamError = std::system_error;

class DescriptorBuffer : public std::streambuf {
 public:
  // `name` appears in errors. The caller keeps owning the descriptor, which must outlive the buffer.
  DescriptorBuffer(int descriptor, std::string name);
  DescriptorBuffer(const DescriptorBuffer&) = delete;
  DescriptorBuffer& operator=(const DescriptorBuffer&) = delete;
  // Writes what is left, so that a failing command keeps its output, and ignores errors. Flush first to see
  // them.
  ~DescriptorBuffer() override;

 protected:
  int_type underflow() override;
  int_type overflow(int_type next) override;
  std::streamsize xsputn(const char* bytes, std::streamsize count) override;
  int sync() override;

 private:
  [[noreturn]] void fail(int error) const;
  void write(const char* bytes, std::size_t count);

  const int descriptor_;
  const std::string name_;
  std::vector<char> input_, output_;
};

class DescriptorStream : public std::iostream {
 public:
  DescriptorStream(int descriptor, std::string name)
      : std::iostream(nullptr), buffer_(descriptor, std::move(name)) {
    rdbuf(&buffer_);
    exceptions(std::ios::badbit);  // This passes on what the buffer throws.
  }

 private:
  DescriptorBuffer buffer_;
};

}  // namespace clusterkit::cli
