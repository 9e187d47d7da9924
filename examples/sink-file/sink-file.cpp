// A hook sink: appends each event to a file, as one line of JSON.
#include <clusterkit/sink.hpp>
#include <fstream>

class FileSink : public clusterkit::Sink {
 public:
  static constexpr ck_option options[] = {
      clusterkit::requiredOption("path", CK_TYPE_PATH, "File to append events to"), clusterkit::endOfOptions};

  // Only check options here: throwing Error(CK_INVALID, "path: why") stops the node's start.
  explicit FileSink(const clusterkit::Setup& setup) : path_(setup.config.str("path")) {}

  // Reach the target here, and return retry() while it is unavailable. reject() makes the event a dead
  // letter, and so does a status such as CK_IO.
  clusterkit::Verdict deliver(const clusterkit::Event& event) override {
    std::ofstream out(path_, std::ios::app);
    out << event.json() << std::endl;
    return out ? clusterkit::ack() : clusterkit::retry("cannot write to " + path_);
  }

 private:
  std::string path_;
};

CK_SINK(FileSink, "sink-file", "1.0", "Appends each event to a file");
