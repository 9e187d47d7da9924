// A sink that stores each event once in a PostgreSQL table; see README.md.
#include <libpq-fe.h>

#include <algorithm>
#include <clusterkit/sink.hpp>

class Postgres : public clusterkit::BatchingSink {
 public:
  static constexpr ck_option options[] = {
      clusterkit::requiredOption("conninfo", CK_TYPE_STRING, "Connection string of libpq"),
      clusterkit::option("password", CK_TYPE_SECRET, nullptr, "Password of the database user"),
      clusterkit::endOfOptions};

  // The constructor only validates. A node must start, and reload, while the database is down.
  explicit Postgres(const clusterkit::Setup& setup)
      : host_(setup.host), conninfo_(setup.config.str("conninfo")), password_(setup.config.str("password")) {
    PQconninfoOption* parsed = PQconninfoParse(conninfo_.c_str(), nullptr);
    if (parsed == nullptr) throw clusterkit::Error(CK_INVALID, "conninfo: is not a connection string");
    PQconninfoFree(parsed);
  }

  clusterkit::Verdict deliverBatch(clusterkit::SinkBatch& batch) override {
    const clusterkit::Event& first = batch.events.front();
    if (PQstatus(connection_.get()) != CONNECTION_OK && !connect(first))
      return clusterkit::retry(lastError());
    clusterkit::Verdict limited =
        run("select set_config('statement_timeout', $1, false)", std::to_string(millisecondsLeft(first)));
    if (limited.status != CK_OK) return limited;
    std::string events;
    for (const clusterkit::Event& event : batch.events)
      events.append(events.empty() ? "[" : ",").append(event.json());
    // The ID is the primary key, so an event that is delivered again changes nothing.
    return run(
        "insert into clusterkit_events (id, event) select e->>'id', e from jsonb_array_elements($1) e "
        "on conflict do nothing",
        events + "]");
  }

 private:
  std::uint64_t millisecondsLeft(const clusterkit::Event& event) const {
    if (event.deadline() == 0) return 30'000;
    return (event.deadline() - std::min(event.deadline(), host_.now())) / 1'000'000 + 1;
  }

  bool connect(const clusterkit::Event& event) {
    const std::string seconds = std::to_string(millisecondsLeft(event) / 1000 + 1);
    const char* keys[] = {"connect_timeout", "client_encoding", "dbname", "password", nullptr};
    const char* values[] = {seconds.c_str(), "UTF8", conninfo_.c_str(), password_.c_str(), nullptr};
    connection_.reset(PQconnectdbParams(keys, values, 1));
    return PQstatus(connection_.get()) == CONNECTION_OK;
  }

  clusterkit::Verdict run(const char* statement, const std::string& parameter) {
    const char* value = parameter.c_str();
    const std::unique_ptr<PGresult, decltype(&PQclear)> result(
        PQexecParams(connection_.get(), statement, 1, nullptr, &value, nullptr, nullptr, 0), PQclear);
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) return clusterkit::ack();
    // The classes 22 and 23 are errors in the data, which another attempt would not fix.
    const char* state = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE);
    const std::string_view errorClass = state != nullptr ? std::string_view(state, 2) : "";
    return errorClass == "22" || errorClass == "23" ? clusterkit::reject(lastError())
                                                    : clusterkit::retry(lastError());
  }

  std::string lastError() const {
    const std::string message = PQerrorMessage(connection_.get());
    return message.substr(0, message.find('\n'));
  }

  const clusterkit::Host host_;
  const std::string conninfo_, password_;
  std::unique_ptr<PGconn, decltype(&PQfinish)> connection_{nullptr, PQfinish};
};

CK_SINK(Postgres, "postgres", "1.0", "Stores events in a PostgreSQL table");
