#include "cli/kit/consensus/oracle.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit::kit {
namespace {

std::string placed(std::string_view command, std::uint64_t index, std::uint64_t epoch) {
  return inQuotes(command) + " at index " + std::to_string(index) + " in epoch " + std::to_string(epoch);
}

std::string nodeText(int node) { return "node " + std::to_string(node); }

}  // namespace

std::string Oracle::newCommand() {
  return proposed_.emplace("command " + std::to_string(proposed_.size() + 1), Proposal()).first->first;
}

void Oracle::committed(int node, std::size_t position, const ck_committed& entry) {
  const std::string_view command = view(entry.data);
  const auto refuse = [&](const std::string& why) {
    fail(nodeText(node) + " committed " + placed(command, entry.index, entry.epoch) + why);
  };
  if (position < chosen_.size()) {
    const Chosen& known = chosen_[position];
    if (known.index != entry.index || known.epoch != entry.epoch || known.command != command)
      refuse(", and the next command that was committed before is " +
             placed(known.command, known.index, known.epoch));
    return;
  }
  const auto proposal = proposed_.find(std::string(command));
  if (proposal == proposed_.end()) refuse(", which nobody has proposed");
  if (proposal->second.position != SIZE_MAX) refuse(", which was committed before");
  if (proposal->second.refusal != CK_OK)
    refuse(", which propose had refused with " + statusName(proposal->second.refusal));
  if (!chosen_.empty() && (entry.index <= chosen_.back().index || entry.epoch < chosen_.back().epoch))
    refuse(" after " + placed(chosen_.back().command, chosen_.back().index, chosen_.back().epoch));
  proposal->second.position = position;
  chosen_.push_back({entry.index, entry.epoch, std::string(command)});
}

void Oracle::answered(int node, std::size_t position, const std::string& command, const Answer& response) {
  Proposal& proposal = proposed_.at(command);
  const auto refuse = [&](const std::string& why) {
    breach(nodeText(node) + " completed the proposal " + inQuotes(command) + " with " + response.text() +
           why);
  };
  switch (response.status) {
    case CK_UNKNOWN: return;
    case CK_OK:
      if (proposal.position >= position) return refuse(" before it had given the command to commit");
      if (chosen_[proposal.position].index != response.value0)
        refuse(" and index " + std::to_string(response.value0) + ", and committed it at " +
               std::to_string(chosen_[proposal.position].index));
      acknowledged_ = std::max(acknowledged_, response.value0);
      return;
    case CK_NOT_LEADER:
    case CK_CANCELLED:
    case CK_AGAIN:
    case CK_UNAVAILABLE:
    case CK_NO_SPACE:
    case CK_INVALID:
      if (proposal.position != SIZE_MAX)
        refuse(", which means that it is not done, and the command is committed");
      proposal.refusal = response.status;
      return;
    default: refuse(", which is not a valid result of a proposal");
  }
}

void Oracle::leads(int node, std::uint64_t epoch) {
  if (const int first = leaders_.emplace(epoch, node).first->second; first != node)
    breach(nodeText(first) + " and " + nodeText(node) + " both lead in epoch " + std::to_string(epoch));
}

std::size_t Oracle::countUpTo(std::uint64_t index) const {
  return static_cast<std::size_t>(std::ranges::upper_bound(chosen_, index, {}, &Chosen::index) -
                                  chosen_.begin());
}

}  // namespace clusterkit::kit
