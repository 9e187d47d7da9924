#include "log/lead/appender.hpp"

#include <algorithm>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

constexpr int kMaxRefusals = 3;

}  // namespace

Appender::Appender(Context& context, const Replica& replica, Chain& chain, Reader& reader,
                   const Leadership& leadership)
    : context_(context), replica_(replica), chain_(chain), reader_(reader), leadership_(leadership) {
  chain_.onTaken = [this](const Position& after) { onTaken(after); };
}

std::uint64_t Appender::lastIndex() const {
  return std::max(replica_.end().index, flight_ ? flight_->batch.after.index : 0);
}

void Appender::propose(std::string_view command, ck_token token) {
  if (command.size() > context_.settings.maxEntry)
    return refuse(token, CK_INVALID,
                  "the command has " + std::to_string(command.size()) +
                      " bytes; [consensus] max_entry allows " + std::to_string(context_.settings.maxEntry));
  if (!admit(token, command.size())) return;
  queuedBytes_ += kEntryFraming + command.size();
  queue_.push_back({token, std::string(command), {}});
}

void Appender::change(MemberChange change, ck_token token) {
  if (!admit(token, 0)) return;
  if (changing_ != 0) return refuse(token, CK_CONFLICT, "another change of members is in progress");
  changing_ = token;
  queuedBytes_ += kEntryFraming;
  queue_.push_back({token, {}, std::move(change)});
}

bool Appender::admit(ck_token token, std::uint64_t bytes) {
  const std::uint64_t waiting = queuedBytes_ + (replica_.end().bytes - replica_.applied().bytes);
  const auto full = context_.health.whyFull(context_.now());
  if (full && (leadership_.leads() || leadership_.reported().leader == 0))
    refuse(token, CK_NO_SPACE, full->text);
  else if (!leadership_.takesCommands())
    refuse(token, CK_NOT_LEADER, {});
  else if (replica_.storeIsFull())
    refuse(token, CK_NO_SPACE, "the leader's disk is full");
  else if (waiting != 0 && waiting + bytes > context_.settings.maxUncommitted)
    refuse(token, CK_AGAIN, {});
  else
    return true;
  return false;
}

void Appender::refuse(ck_token token, ck_status status, std::string_view text) {
  if (token == changing_) changing_ = 0;
  const std::uint64_t leader = leadership_.leads() ? 0 : leadership_.reported().leader;
  if (status == CK_NOT_LEADER)
    context_.host.complete(token, leader != 0 ? CK_NOT_LEADER : CK_UNAVAILABLE, leader);
  else
    context_.host.fail(token, status, text);
}

void Appender::refuseQueue(ck_status status, std::string_view text) {
  queuedBytes_ = 0;
  for (const Proposal& proposal : std::exchange(queue_, {})) refuse(proposal.token, status, text);
  context_.again();
}

// A command is never carried into a later epoch: the host resends it then, so it would be applied twice.
void Appender::advance() {
  if (flight_) follow(*flight_);
  if (queue_.empty()) return;
  const std::optional<Leader>& leaderValue = leadership_.leaderValue();
  if (!leaderValue) return refuseQueue(CK_NOT_LEADER, {});
  if (const auto full = context_.health.whyFull(context_.now())) return refuseQueue(CK_NO_SPACE, full->text);
  if (flight_ || chain_.horizon() != replica_.end() || !chain_.hasRoom()) return;
  form(*leaderValue);
  context_.again();
  if (flight_) follow(*flight_);
}

void Appender::form(const Leader& leaderValue) {
  Flight flight;
  Batch& batch = flight.batch;
  batch.before = batch.after = replica_.end();
  const std::uint64_t largest = context_.largestValue();
  for (std::uint64_t bytes = 1; !queue_.empty();) {
    const std::uint64_t more = kEntryFraming + queue_.front().command.size();
    if (!batch.entries.empty() && bytes + more > largest) break;
    Proposal proposal = std::move(queue_.front());
    queue_.pop_front();
    queuedBytes_ -= more;
    if (proposal.change) {
      const auto members = changed(replica_.members(), *proposal.change, batch.after.index + 1);
      if (!members) {
        refuse(proposal.token, CK_CONFLICT, "the change does not fit the present members");
        continue;
      }
      proposal.command = encode(*members);
    }
    const EntryType type = proposal.change ? EntryType::Members : EntryType::Command;
    bytes += kEntryFraming + proposal.command.size();
    batch.after = batch.after.next(leaderValue.epoch, type, proposal.command);
    batch.entries.push_back({batch.after, type, std::move(proposal.command)});
    flight.tokens.push_back(proposal.token);
  }
  if (batch.entries.empty()) return;
  batch.body = encodeBody(batch);
  if (batch.body.size() > largest) batch.parts = (batch.body.size() + largest - 1) / largest;
  flight.number = ++lastFlight_;
  flight.leaderValue = leaderValue;
  flight.giveUpAt = context_.now() + 2 * context_.lease();
  flight_ = std::move(flight);
}

// Sends the batch, waits, or gives it up. A status other than CK_UNKNOWN promises that its commands are never
// committed (see propose()), so it is used only when no attempt can have taken effect or can still do so.
void Appender::follow(Flight& flight) {
  const Batch& batch = flight.batch;
  const bool mayBeCommitted = flight.calling || flight.mayLand || flight.awaitedRead != 0;
  if (replica_.end().index > batch.before.index)
    return abandon(CK_UNKNOWN, "a snapshot has replaced the log while the write was in progress");
  if (!reader_.isGood() || context_.due(flight.giveUpAt))
    return abandon(mayBeCommitted ? CK_UNKNOWN : CK_UNAVAILABLE, "etcd has not taken the write");
  const View& view = reader_.view();
  if (flight.calling || view.read < flight.awaitedRead) return;
  // If the log has grown, onTaken() will see whether it has grown by this batch.
  if (std::max(view.head.index, chain_.horizon().index) > batch.before.index) return;
  flight.awaitedRead = 0;
  if (flight.full) return abandon(flight.mayLand ? CK_UNKNOWN : CK_NO_SPACE, std::string(*flight.full));
  if (leadership_.leaderValue() != flight.leaderValue) {
    // An attempt in doubt stays until the next batch in the log decides it, or until `giveUpAt`.
    if (!flight.mayLand) abandon(CK_NOT_LEADER, {});
  } else if (context_.due(flight.retryAt)) {
    send(flight);
  }
}

// The parts are written first, each in its own transaction. Only the last transaction moves `head`. Each
// requires the part before it, which etcd lacks if it was restored from a backup in between.
void Appender::send(Flight& flight) {
  const Keys& keys = context_.keys;
  const Batch& batch = flight.batch;
  Transaction transaction = context_.fenced(flight.leaderValue);
  transaction.conditions.push_back({keys.head(), encode(batch.before)});
  if (flight.partsWritten != 0) transaction.requiredKey = keys.part(batch.after, flight.partsWritten - 1);
  if (flight.partsWritten < batch.parts) {
    const std::uint64_t size = context_.largestValue();
    transaction.puts.push_back(
        {keys.part(batch.after, flight.partsWritten), batch.body.substr(flight.partsWritten * size, size)});
  } else {
    transaction.puts.push_back({keys.batch(batch.after.index), encodeBatch(batch)});
    transaction.puts.push_back({keys.head(), encode(batch.after)});
  }
  flight.calling = true;
  context_.write(std::move(transaction), [this, number = flight.number](const Response& response) {
    if (flight_ && flight_->number == number) onResponse(*flight_, response);
  });
}

void Appender::onResponse(Flight& flight, const Response& response) {
  const bool movesHead = flight.partsWritten == flight.batch.parts;
  flight.calling = false;
  if (response.outcome != Outcome::Done) flight.retryAt = context_.now() + context_.shortPause();
  switch (response.outcome) {
    case Outcome::Done:
      flight.giveUpAt = context_.now() + 2 * context_.lease();
      flight.mayLand = movesHead;
      flight.refusals = 0;
      if (!movesHead) {
        ++flight.partsWritten;
      } else if (reader_.isGood() && chain_.hasRoom()) {
        Batch& batch = flight.batch;
        chain_.offer({batch.before, batch.after, 0, {}, std::move(batch.entries)});
      } else {
        reader_.hint(flight.batch.after.index);
        flight.retryAt = flight.giveUpAt;
      }
      return;
    case Outcome::Full: flight.full = response.text; [[fallthrough]];
    case Outcome::ConditionFailed:
      flight.awaitedRead = reader_.askHead();
      if (!flight.mayLand) flight.partsWritten = 0;
      return;
    case Outcome::Unknown: flight.mayLand = movesHead; return;
    case Outcome::Denied:
      if (!flight.mayLand) abandon(CK_UNAVAILABLE, response.text);
      return;
    case Outcome::NotDone:
    case Outcome::LeaseGone:
      // A batch that the engine never accepts, such as one above its size limit, must not block all others.
      if (std::exchange(flight.contactAt, context_.health.contactAt()) != context_.health.contactAt())
        ++flight.refusals;
      if (flight.refusals > kMaxRefusals && !flight.mayLand) abandon(CK_UNAVAILABLE, response.text);
      return;
  }
}

// The first batch after the flight's `before` either is the flight, or rules it out for good.
void Appender::onTaken(const Position& after) {
  if (!flight_ || after.index <= flight_->batch.before.index) return;
  if (after != flight_->batch.after) return abandon(CK_NOT_LEADER, {});
  std::uint64_t index = flight_->batch.before.index;
  for (const ck_token token : flight_->tokens) committed_.emplace_back(++index, token);
  flight_.reset();
}

void Appender::abandon(ck_status status, std::string_view text) {
  if (!flight_) return;
  const std::vector<ck_token> tokens = std::move(flight_->tokens);
  flight_.reset();
  for (const ck_token token : tokens) refuse(token, status, text);
  context_.again();
}

void Appender::respond() {
  while (!committed_.empty() && replica_.hasApplied(committed_.front().first)) {
    const auto [index, token] = committed_.front();
    committed_.pop_front();
    if (token == changing_) changing_ = 0;
    context_.host.complete(token, CK_OK, index);
  }
}

}  // namespace clusterkit::etcd
