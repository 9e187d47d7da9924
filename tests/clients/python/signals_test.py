"""Runs the README's asyncio worker against a real node, and sends it signals. run_signals starts the node."""

import json
import os
import re
import signal
import subprocess
import sys
import unittest
import urllib.request
from pathlib import Path

import clusterkit
from nodes import TIMEOUT, Program, eventually

NODE, FOLDER = os.environ["NODE"], Path(os.environ["FOLDER"])
README = (Path(__file__).resolve().parents[3] / "clients/python/README.md").read_text()
[RECIPE] = [block for block in re.findall(r"```python\n(.*?)```", README, re.S) if "SIGTERM, stop.set" in block]
PARTITIONS = 16

# Each of these pairs replaces a part of the recipe.
EXIT_IN_HANDLER = ("asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)",
                   "import sys; signal.signal(signal.SIGTERM, lambda *_: sys.exit())")
LONG_STOP_TIME = ("partitions=16", "partitions=16, ttl=600, stop_time=200")
REPORT_SIGNALS = ("stop.set)", "lambda: (stop.set(), print('signal')))")
LOST_WAITS = ("async def lost(grant):\n", """async def lost(grant):
            print("stopping")
            while not await cluster.get("mail-may-stop"):
                await asyncio.sleep(0.02)
""")


class AsyncioWorker(unittest.TestCase):
    def setUp(self):
        self.cluster, self.group = self.enterContext(clusterkit.Client(NODE, TIMEOUT)), self._testMethodName[5:50]

    def start(self, *replacements):
        """Starts the recipe with the test's node and group, and waits until it holds all partitions."""
        text, count = re.subn(r'\["127\.0\.0\.1:.*?\]', repr([NODE]), RECIPE)
        self.assertEqual(count, 1)
        for old, new in replacements:
            self.assertEqual(text.count(old), 1, old)
            text = text.replace(old, new)
        command = [sys.executable, "-u", "-W", "error", "-c", text.replace('"mail', f'"{self.group}')]
        self.worker = Program(FOLDER / f"{self.group}.log", command, stdin=subprocess.DEVNULL,
                              preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
        self.worker.start()
        self.addCleanup(self.worker.kill)
        self.await_output("working on", PARTITIONS)

    def await_output(self, text, count):
        eventually(lambda: self.worker.log.read_text().count(text) == count, what=f"{count} times '{text}'")

    def assert_exit(self, code, checkpoints, workers):
        """Only `lost` writes checkpoints, and their fence requires that the partition is still held."""
        exit_code, output = self.worker.process.wait(TIMEOUT), self.worker.log.read_text()
        with urllib.request.urlopen(f"http://{NODE}/v1/groups/{self.group}", timeout=TIMEOUT) as response:
            remaining = json.load(response)["worker_count"]
        written = len(list(self.cluster.keys(f"{self.group}/")))
        self.assertEqual((exit_code, written, remaining), (code, checkpoints, workers), output)

    def assert_graceful_leave(self):
        self.assert_exit(0, checkpoints=PARTITIONS, workers=0)
        self.assertEqual(re.sub(r"(working on \S+|stopping|signal)\n", "", self.worker.log.read_text()), "")

    def test_leaves_on_sigterm(self):
        self.start()
        self.worker.process.terminate()
        self.assert_graceful_leave()

    def test_leaves_on_sigint(self):
        self.start()
        self.worker.process.send_signal(signal.SIGINT)
        self.assert_exit(-signal.SIGINT, checkpoints=PARTITIONS, workers=0)

    def test_finishes_its_leave_after_a_second_sigterm(self):
        self.start(REPORT_SIGNALS, LOST_WAITS)
        self.worker.process.terminate()
        self.await_output("stopping", PARTITIONS)
        self.worker.process.terminate()
        self.await_output("signal", 2)
        self.cluster.set(f"{self.group}-may-stop", "")
        self.assert_graceful_leave()

    def test_leaves_when_the_handler_calls_exit(self):
        self.start(EXIT_IN_HANDLER, LONG_STOP_TIME)
        self.await_idle_loop()
        self.worker.process.terminate()
        self.assert_graceful_leave()

    def await_idle_loop(self):
        """Waits until the process sleeps. SystemExit at an arbitrary instruction can break asyncio itself."""
        stat = Path(f"/proc/{self.worker.process.pid}/stat")
        eventually(lambda: stat.read_text().rpartition(") ")[2].startswith("S"), what="an idle event loop")

    def test_ends_at_once_when_the_handler_calls_exit_again(self):
        blocked = (LOST_WAITS[0], LOST_WAITS[0] + '            print("stopping"); await asyncio.Future()\n')
        self.start(EXIT_IN_HANDLER, blocked, LONG_STOP_TIME)
        self.await_idle_loop()
        self.worker.process.terminate()
        self.await_output("stopping", PARTITIONS)
        self.await_idle_loop()
        self.worker.process.terminate()
        self.assert_exit(0, checkpoints=0, workers=1)


if __name__ == "__main__":
    unittest.main()
