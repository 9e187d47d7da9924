"""A sink's `subjects` selects services and key prefixes."""
import json
import subprocess
import unittest

from operated_cluster import BUILD
from nodes import eventually
from sinks_test import SinkNode, SinkTest

FILE = "[sink.s]\nplugin = file\npath = events\nsync = false\n"


class Subjects(SinkTest):
    def seen(self, last):
        """Returns the type and subject of each delivered event, once the last one is there."""
        def read():
            events = map(json.loads, (self.folder / "events").read_text().splitlines())
            return [f"{event['type']} {event.get('service') or event.get('key') or ''}".strip() for event in events]
        eventually(lambda: last in read(), what=last, ignoring=(OSError, ValueError))
        found = read()
        (self.folder / "events").unlink()
        return found

    def change(self, node, *names):
        for name in names:
            node.cli("service", "register", name, "--port", "7000")
            node.cli("kv", "put", name, "v")

    def test_selects_only_matching_events_unless_events_names_other_types(self):
        node = self.start(FILE + 'subjects = service:web, "key:app"  ; a comment\n')
        self.change(node, "web2", "web", "ap", "app")
        self.assertEqual(self.seen("value_change app"), ["service_change web", "value_change app"])
        node.reload(FILE + "subjects = service:db\nevents = sink_start, service_change, value_change\n")
        self.change(node, "db2", "db")
        self.assertEqual(self.seen("value_change db"),
                         ["sink_start", "value_change db2", "service_change db", "value_change db"])

    def test_filters_the_backlog_and_counts_only_matching_events_as_abandoned(self):
        node = self.start(FILE + "subjects = key:k1\n")
        node.fall_behind()
        node.restart(FILE + "subjects = key:k10\n")
        node.control("resume")
        self.assertEqual(self.seen("value_change k109"), [f"value_change k{n}" for n in [10, *range(100, 110)]])
        eventually(lambda: node.sink()["lag"] == 0)
        node.control("pause")
        self.change(node, "k10", "other")
        node.restart("")
        node.control("retire")
        eventually(lambda: node.abandoned() == [1])

    def test_a_sink_that_hangs_holds_no_drain(self):
        (self.folder / "hang").write_text("#!/bin/sh\ntouch hangs\nexec sleep 600\n")
        (self.folder / "hang").chmod(0o700)
        sink = "[sink.s]\nplugin = script\ncommand = hang\ndirectory = .\ntimeout = 10m\nsubjects = key:a\n"
        first = self.start(sink + "start = oldest\n")
        first.cli("kv", "put", "a", "v")
        eventually((self.folder / "hangs").exists)
        second = self.start(sink + "start = oldest\n", seed=first)

        def status():
            return json.loads(first.cli("--json", "nodes"))["nodes"][1]["status"]
        eventually(lambda: status() == "active")
        second.cli("drain", "n2")
        eventually(lambda: status() == "left")

    def check_config(self, sections):
        node = SinkNode(self.folder, "n1", "")
        node.file.write_text(node.head + sections)
        return subprocess.run([BUILD / "bin/clusterkitd", "--config", node.file, "--check-config"], cwd=self.folder,
                              capture_output=True, text=True)

    def test_refuses_what_would_select_nothing(self):
        for keys, message in [("subjects = web", "allowed: service:NAME or key:PREFIX"),
                              ("subjects = key:", "allowed: service:NAME or key:PREFIX"),
                              ("subjects = key:a key:b", "with commas between"),
                              ("subjects = key:config/*", "no wildcard"),
                              ("subjects = service:web\nevents = sink_start", "with service_change in 'events'"),
                              ("subjects = key:a\nevents = service_change", "with value_change in 'events'"),
                              ("subjects = key:a\nevents = partition_copy", "does not apply")]:
            with self.subTest(keys):
                refused = self.check_config(FILE + keys)
                self.assertEqual(refused.returncode, 2)
                self.assertRegex(refused.stderr, r"n1.ini:\d+: \[sink.s\] subjects = ")
                self.assertIn(message, refused.stderr)

    def test_an_option_of_the_plugin_keeps_its_meaning(self):
        plugins = f"[plugins]\npath = {BUILD}/tests/e2e/unruly\n"
        sink = '[sink.{0}]\nplugin = unruly-async\npath = {0}\nevents = value_change\nisolation = {0}\nsubjects = {1}\n'
        values = {"inline": 'orders.*, "open', "process": "key:other"}
        node = self.start(plugins + "".join(sink.format(*item) for item in values.items()))
        node.cli("kv", "put", "a", "v")
        for name, value in values.items():
            eventually(lambda: (self.folder / name).read_text().endswith(f"subjects={value}\na 1\n"), ignoring=OSError)
        file = self.folder / "n1.ini"
        file.write_text(file.read_text().replace("orders.", "changed."))
        printed = subprocess.run([BUILD / "bin/clusterkitd", "--config", file, "--print-config"], capture_output=True,
                                 text=True, check=True).stdout
        self.assertEqual(printed.count("sink.inline.subjects"), 1)
        self.assertNotIn("changed.", printed + node.cli("reload"))


if __name__ == "__main__":
    unittest.main()
