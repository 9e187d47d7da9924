// Standard input and output, files, pipes and devices as streams. Unlike those of the C++ library they never
// lose an error: what cannot be read or written is thrown where it happens. Blocking.
#pragma once

#include <iostream>
#include <streambuf>
#include <string>
#include <system_error>
#include <vector>

namespace clusterkit::cli {

// "standard output: No space left on device"; code() is the system's. EPIPE: nobody reads any more.
using StreamError = std::system_error;

class DescriptorBuffer : public std::streambuf {
 public:
  // `name` is what errors say. The descriptor stays the caller's.
  DescriptorBuffer(int descriptor, std::string name);
  DescriptorBuffer(const DescriptorBuffer&) = delete;
  DescriptorBuffer& operator=(const DescriptorBuffer&) = delete;
  // Writes what is left, for a command that fails behind it. Whoever wants to know of errors flushes before.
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
    exceptions(std::ios::badbit);  // hands on what the buffer throws
  }

 private:
  DescriptorBuffer buffer_;
};

}  // namespace clusterkit::cli
