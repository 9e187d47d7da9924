"""Measures the turns of event loops in CPU time, with perf.

A turn is what a loop's thread does between two calls of epoll_wait. perf records those calls, and one sample for each
millisecond of CPU time. The number of samples between two calls is therefore the length of a turn. A thread
that is preempted or blocked gets no samples, so that time shows only in the turn's elapsed time.
"""

import collections
import contextlib
import dataclasses
import os
import re
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator

NODE_LOOP, HTTP_LOOP = "ck-loop", "ck-http"
SAMPLE, POLL = "cpu-clock/period=1000000/", "syscalls:sys_enter_epoll_wait"
RECORD = re.compile(r"\s*(?P<name>ck-loop|ck-http) +(?P<thread>\d+) +(?P<time>[\d.]+): +(?P<event>\S+) *(?P<code>.*)")

GOAL = 50  # milliseconds


@dataclasses.dataclass
class Turn:
    functions: list[str] = dataclasses.field(default_factory=list)  # It has one for each millisecond of CPU time.
    start: float = 0
    end: float = 0

    def describe(self, with_functions: bool) -> str:
        """A turn above the goal also gets its elapsed time."""
        cpu = len(self.functions)
        if cpu <= GOAL:
            return f"{cpu} ms"
        busiest = collections.Counter(self.functions).most_common(8 if with_functions else 0)
        details = "".join(f"; {count} in `{function[:90]}`" for function, count in busiest)
        return f"**{cpu} ms** of CPU time in {(self.end - self.start) * 1000:.0f} ms{details}"


@dataclasses.dataclass
class Row:
    """One measured operation. `longest` has the longest turn by thread name, over all nodes."""

    title: str
    start: float
    end: float = float("inf")
    longest: dict[str, Turn] = dataclasses.field(default_factory=lambda: {NODE_LOOP: Turn(), HTTP_LOOP: Turn()})


class Recorder:
    """Records the processes that this process starts after the constructor. `rows` is complete after finish()."""

    def __init__(self) -> None:
        self.rows: list[Row] = []
        self._data = tempfile.TemporaryDirectory(prefix="clusterkit-turns-")
        self._file = f"{self._data.name}/perf.data"
        (commands, self._commands), (self._replies, replies) = os.pipe(), os.pipe()
        command = ["perf", "record", "--quiet", "--no-buildid", "--no-bpf-event", "--output", self._file]
        command += ["--pid", str(os.getpid()), "--event", SAMPLE, "--event", POLL, "--mmap-pages", "16M"]
        command += ["--clockid", "monotonic", "--control", f"fd:{commands},{replies}"]
        self._perf = subprocess.Popen(command, pass_fds=(commands, replies))
        os.close(commands)
        os.close(replies)
        # The reply shows that perf has attached, so the nodes inherit its events.
        with contextlib.suppress(BrokenPipeError):
            os.write(self._commands, b"ping\n")
        if not os.read(self._replies, 16):
            raise SystemExit("perf cannot record; it needs root, or kernel.perf_event_paranoid=-1 and tracefs")

    @contextlib.contextmanager
    def row(self, title: str, linger: float = 0.2) -> Iterator[None]:
        """Counts the turns that end in the block, or up to `linger` seconds later."""
        self.rows.append(Row(title, time.monotonic()))
        yield
        time.sleep(linger)
        self.rows[-1].end = time.monotonic()

    def finish(self, nodes: list[subprocess.Popen[bytes]]) -> None:
        """Counts only the turns of `nodes`, because the C++ client libraries have threads with the same names."""
        self._perf.send_signal(signal.SIGINT)
        self._perf.wait()
        os.close(self._commands)
        os.close(self._replies)
        command = ["perf", "script", "--input", self._file, "--comms", f"{NODE_LOOP},{HTTP_LOOP}"]
        command += ["--fields", "comm,tid,time,event,ip,sym", "--pid", ",".join(str(node.pid) for node in nodes)]
        with self._data:
            self._count(subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines())

    def _count(self, lines: list[str]) -> None:
        running: dict[str, Turn] = {}
        for record in filter(None, map(RECORD.match, lines)):
            name, now = record["name"], float(record["time"])
            if record["event"].startswith("cpu-clock"):
                function = record["code"].partition(" ")[2]
                running.setdefault(record["thread"], Turn(start=now - 0.001)).functions.append(function)
            elif turn := running.pop(record["thread"], None):
                turn.end = now
                for row in self.rows:
                    if row.start <= now <= row.end and len(turn.functions) > len(row.longest[name].functions):
                        row.longest[name] = turn
