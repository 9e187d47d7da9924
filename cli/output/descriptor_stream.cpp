#include "cli/output/descriptor_stream.hpp"

#include <unistd.h>

#include <cerrno>

namespace clusterkit::cli {
namespace {

constexpr std::size_t kBufferSize = 64 * 1024;

}  // namespace

DescriptorBuffer::DescriptorBuffer(int descriptor, std::string name)
    : descriptor_(descriptor), name_(std::move(name)) {}

DescriptorBuffer::~DescriptorBuffer() {
  try {
    DescriptorBuffer::sync();
  } catch (const StreamError&) {
    // The error that is ending the command is reported instead.
  }
}

DescriptorBuffer::int_type DescriptorBuffer::underflow() {
  input_.resize(kBufferSize);
  ssize_t count = 0;
  do count = ::read(descriptor_, input_.data(), input_.size());
  while (count < 0 && errno == EINTR);
  if (count < 0) fail(errno);
  if (count == 0) return traits_type::eof();
  setg(input_.data(), input_.data(), input_.data() + count);
  return traits_type::to_int_type(input_.front());
}

DescriptorBuffer::int_type DescriptorBuffer::overflow(int_type next) {
  sync();
  output_.resize(kBufferSize);
  setp(output_.data(), output_.data() + output_.size());
  if (!traits_type::eq_int_type(next, traits_type::eof())) sputc(traits_type::to_char_type(next));
  return traits_type::not_eof(next);
}

std::streamsize DescriptorBuffer::xsputn(const char* bytes, std::streamsize count) {
  if (count < static_cast<std::streamsize>(kBufferSize)) return std::streambuf::xsputn(bytes, count);
  sync();
  write(bytes, static_cast<std::size_t>(count));
  return count;
}

int DescriptorBuffer::sync() {
  const char* const begin = pbase();
  const auto count = static_cast<std::size_t>(pptr() - begin);
  // The buffer is emptied first, so that nothing is written twice after an error.
  setp(output_.data(), output_.data() + output_.size());
  write(begin, count);
  return 0;
}

void DescriptorBuffer::write(const char* bytes, std::size_t count) {
  while (count > 0) {
    const ssize_t written = ::write(descriptor_, bytes, count);
    if (written < 0 && errno != EINTR) fail(errno);
    if (written < 0) continue;
    bytes += written;
    count -= static_cast<std::size_t>(written);
  }
}

void DescriptorBuffer::fail(int error) const { throw StreamError(error, std::generic_category(), name_); }

}  // namespace clusterkit::cli
