"""Each rule finds its faults, and passes the same plugin without the fault."""
import unittest

import faults
from kit import ANY, INPROC, MEMORY, RAFT, SIMPLE_SINK, SINK, SQLITE, Wrapper, rules_of

OF_ENGINES = {"consensus-leases", "consensus-one-survivor"}


class Case(unittest.TestCase):
    def expect_found(self, table: list[faults.Fault]) -> None:
        for fault in table:
            with self.subTest(rule=fault.rule, plugin=fault.plugin.name, fault=fault.name):
                ended = fault.plugin.run(fault.name, "--json", "--rule", fault.rule, *fault.arguments)
                result = rules_of(ended.stdout)[fault.rule]
                self.assertEqual((result["result"], ended.returncode), ("failed", 1), result)
                self.assertRegex(result["reason"], fault.reason)

    def expect_passes(self, plugin: Wrapper, table: list[faults.Fault]) -> None:
        """Of the rules that have a fault for this plugin."""
        rules = {fault.rule for fault in table if fault.plugin == plugin}
        ended = plugin.run("", "--json", *(f for rule in rules for f in ("--rule", rule)))
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        passed = {name for name, rule in rules_of(ended.stdout).items() if rule["result"] == "passed"}
        self.assertEqual(passed, rules - {"transport-wrong-key"})  # without that fault it has no keys

    def expect_several(self, plugin: Wrapper, fault: str, rule: str, text: str) -> None:
        """The rule must report more than one breach that contains `text`."""
        result = rules_of(plugin.run(fault, "--json", "--rule", rule).stdout)[rule]
        self.assertGreater(sum(text in breach for breach in result["breaches"]), 1, result)

    def skipped_by(self, plugin: Wrapper) -> set[str]:
        ended = plugin.run("", "--json")
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        return {name for name, rule in rules_of(ended.stdout).items() if rule["result"] == "skipped"}


class Common(Case):
    def test_each_rule_finds_its_faults(self) -> None:
        self.expect_found(faults.COMMON)

    def test_the_plugin_passes_without_a_fault(self) -> None:
        self.expect_passes(ANY, faults.COMMON)

    def test_blocks_in_the_cache_of_the_allocator_are_no_leak(self) -> None:
        ended = ANY.run("frees-growing-blocks", "--rule", "create-destroy")
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)

    def test_a_rule_continues_after_a_hang_and_after_a_crash(self) -> None:
        result = rules_of(ANY.run("hangs-and-crashes", "--json", "--rule", "options", "--timeout", "3s").stdout)
        self.assertEqual([text.split(": ")[1] for text in result["options"]["breaches"]],
                         ["the time limit of 3s was reached in create", "the plugin crashed with SIGABRT in create"])

    def test_a_rule_says_that_it_has_left_cases_untried(self) -> None:
        ended = ANY.run("hangs-at-limits", "--rule", "options", "--timeout", "1s")
        self.assertIn("later cases were not tried: the rule has run for 3s", ended.stdout)

    def test_a_singleton_is_never_made_twice(self) -> None:
        ended = Wrapper("singleton", "store-memory").run("shares-state", "--rule", "two-instances")
        self.assertIn("skipped  113 two-instances: the rule needs two instances, and the component is a SINGLETON",
                      ended.stdout)


class Stores(Case):
    def test_each_rule_finds_its_faults(self) -> None:
        self.expect_found(faults.STORES)

    def test_the_store_on_disk_passes_without_a_fault(self) -> None:
        self.expect_passes(SQLITE, faults.STORES)

    def test_a_store_that_keeps_nothing_by_design_skips_the_rules_of_disks(self) -> None:
        self.assertEqual(self.skipped_by(MEMORY), {"store-reopen", "store-in-use", "store-kill", "store-power-loss",
                                                   "store-failed-sync", "store-full-disk", "store-damage",
                                                   "store-torn-write", "store-directory-sync"})

    def test_a_rule_reports_all_its_breaches(self) -> None:
        result = rules_of(SQLITE.run("never-syncs", "--json", "--rule", "store-power-loss").stdout)["store-power-loss"]
        self.assertGreater(len(set(result["breaches"])), 1, result)
        self.assertEqual(result["breaches"][0], result["reason"])

    def test_a_rule_counts_the_breaches_that_it_does_not_list(self) -> None:
        result = rules_of(SQLITE.run("refuses-old-data", "--json", "--rule", "store-torn-write").stdout)
        self.assertEqual(len(result["store-torn-write"]["breaches"]), 32)
        self.assertGreater(result["store-torn-write"]["unlisted_breaches"], 0)

    def test_a_rule_tries_every_kill_after_a_crash(self) -> None:
        ended = SQLITE.run("crashes-on-old-data", "--rule", "store-kill")
        self.assertIn("further breaches with one of these reasons: 11\n", ended.stdout)

    def test_a_rule_continues_its_script_on_a_new_store_without_false_breaches(self) -> None:
        result = rules_of(MEMORY.run("crashes-at-batch-8", "--json", "--rule", "store-model").stdout)["store-model"]
        self.assertEqual(len(result["breaches"]), 1, result)
        self.assertGreater(result["repeated_breaches"], 10)

    def test_a_rule_reaches_its_last_step_after_crashes_in_the_steps_before(self) -> None:
        ended = MEMORY.run("crashes-at-truncation", "--json", "--rule", "store-truncation")
        result = rules_of(ended.stdout)["store-truncation"]
        self.assertEqual(result["repeated_breaches"], 3, result)
        self.assertRegex("\n".join(result["breaches"]),
                         "from 8: .*SIGABRT.*\nafter a truncation from 1, and new .*CK_IO")

    def test_a_rule_continues_after_a_reopened_store_has_differed(self) -> None:
        self.expect_several(SQLITE, "drops-hard-state", "store-reopen", "the hard state's term is 0")

    def test_a_rule_continues_after_a_store_did_not_open(self) -> None:
        self.expect_several(SQLITE, "fragile-page", "store-directory-sync", "CK_CORRUPT")

    def test_a_rule_continues_after_an_error_was_swallowed(self) -> None:
        self.expect_several(SQLITE, "swallows-errors", "store-failed-sync", "the store continued")

    def test_a_rule_continues_after_an_invalid_batch_was_taken(self) -> None:
        result = rules_of(MEMORY.run("takes-gaps", "--json", "--rule", "store-refusals").stdout)["store-refusals"]
        self.assertEqual([text.split(" returned ")[0] for text in result["breaches"]],
                         ["submit of entries after a gap", "submit of an entry that is there already",
                          "submit of entries with a gap between them"])


class Transports(Case):
    def test_each_rule_finds_its_faults(self) -> None:
        self.expect_found(faults.TRANSPORTS)

    def test_the_transport_passes_without_a_fault(self) -> None:
        self.expect_passes(INPROC, faults.TRANSPORTS)

    def test_a_rule_continues_after_a_damaged_message(self) -> None:
        self.expect_several(INPROC, "adds-fragments", "transport-order", "which was not sent so")

    def test_a_wrong_key_can_be_named_by_options(self) -> None:
        ended = INPROC.run("", "--rule", "transport-wrong-key", "--wrong-key", "queue=1MiB")
        self.assertIn("FAILED   312 transport-wrong-key: recv gave a message from a node with a wrong key",
                      ended.stdout)


class Sinks(Case):
    def test_each_rule_finds_its_faults(self) -> None:
        self.expect_found(faults.SINKS)

    def test_a_sink_that_filters_events_fails_only_the_rule_on_delivery(self) -> None:
        rules = rules_of(SIMPLE_SINK.run("filters", "--json").stdout)
        self.assertEqual([name for name, rule in rules.items() if rule["result"] == "failed"], ["sink-delivers"])
        self.assertIn("--skip sink-delivers", rules["sink-delivers"]["reason"])

    def test_a_batch_may_end_early_with_progress(self) -> None:
        self.assertIn("passed   402", SIMPLE_SINK.run("takes-part-of-a-batch", "--rule", "sink-delivers").stdout)

    def test_both_interfaces_pass_without_a_fault(self) -> None:
        self.assertEqual(self.skipped_by(SIMPLE_SINK), {"deterministic-imports"})
        self.assertEqual(self.skipped_by(SINK), {"deterministic-imports", "sink-concurrent"})


class Consensus(Case):
    def test_each_rule_finds_its_faults(self) -> None:
        self.expect_found(faults.CONSENSUS)

    def test_the_consensus_passes_without_a_fault(self) -> None:
        self.assertEqual(self.skipped_by(RAFT), OF_ENGINES)

    def test_a_leader_may_refuse_to_step_down_for_a_while(self) -> None:
        ended = RAFT.run("steps-down-late", "--rule", "consensus-step-down")
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)

    def test_a_rule_continues_with_a_new_cluster_after_logs_have_diverged(self) -> None:
        result = rules_of(RAFT.run("skips-a-command", "--json", "--rule", "consensus-equal-logs").stdout)
        self.assertGreater(result["consensus-equal-logs"]["repeated_breaches"], 1)

    def test_a_rule_continues_after_a_command_was_not_found(self) -> None:
        self.expect_several(RAFT, "finds-no-command", "consensus-recovery", "returned CK_NOT_FOUND")


class RealTime(Case):
    plugin = Wrapper("consensus-real-time", "consensus-raft")

    def test_a_consensus_that_is_not_deterministic_passes(self) -> None:
        self.assertEqual(self.skipped_by(self.plugin), {"deterministic-imports", "consensus-repeats"} | OF_ENGINES)

    def test_two_leaders_in_one_epoch_are_found(self) -> None:
        self.expect_found([faults.Fault("consensus-one-leader", self.plugin, "one-epoch", "both lead in epoch 1")])
