"""Delays the fsync and fdatasync calls of chosen processes, whatever language they are written in.

A seccomp filter reports each of these calls to a thread of the benchmark, which lets the call continue when it is due.
Other system calls are not affected. This needs Linux 5.19.
"""

import concurrent.futures
import ctypes
import fcntl
import math
import os
import platform
import select
import struct
import threading
import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")

HANG = math.inf
SYSTEM_CALLS = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}  # seccomp, fsync, fdatasync

# From linux/prctl.h, linux/seccomp.h and linux/bpf_common.h.
PR_SET_NO_NEW_PRIVS, SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE_RECV = 38, 1, 8, 32
RET_ALLOW, RET_USER_NOTIF, FLAG_CONTINUE = 0x7FFF0000, 0x7FC00000, 1
NOTIF_RECV, NOTIF_SEND, NOTIF_SIZE = 0xC0502100, 0xC0182101, 80
LOAD_WORD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06


def install_filter() -> int:
    """Filters the calling thread and the processes that it starts. Returns the descriptor that reports their syncs."""
    if platform.machine() not in SYSTEM_CALLS:
        raise SystemExit(f"disk faults are not supported on {platform.machine()}")
    seccomp, fsync, fdatasync = SYSTEM_CALLS[platform.machine()]
    program = [
        (LOAD_WORD, 0, 0, 0),  # the number of the call
        (JUMP_IF_EQUAL, 2, 0, fsync),
        (JUMP_IF_EQUAL, 1, 0, fdatasync),
        (RETURN, 0, 0, RET_ALLOW),
        (RETURN, 0, 0, RET_USER_NOTIF),
    ]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *line) for line in program))
    header = struct.pack("HP", len(program), ctypes.addressof(code))
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.prctl(*map(ctypes.c_long, (PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))) == 0:
        arguments = map(ctypes.c_long, (seccomp, SET_MODE_FILTER, NEW_LISTENER | WAIT_KILLABLE_RECV))
        if (listener := libc.syscall(*arguments, header)) >= 0:
            return int(listener)
    raise SystemExit(f"disk faults need seccomp notifications of Linux 5.19: {os.strerror(ctypes.get_errno())}")


class SlowSyncs:
    """Call launch() once, set delays at any time, and call close() after the processes have ended."""

    def __init__(self) -> None:
        self.delays: dict[int, float] = {}  # seconds or HANG, by process ID; applies to calls that begin later
        self._listener = -1
        self._closed = False
        self._thread = threading.Thread(target=self._serve, daemon=True)

    def launch(self, start: Callable[[], T]) -> T:
        """Runs `start` on a thread with the filter, so that the processes that it starts inherit the filter."""

        def filtered() -> T:
            self._listener = install_filter()
            self._thread.start()
            return start()

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            return pool.submit(filtered).result()

    def close(self) -> None:
        self._closed = True
        if self._listener >= 0:
            self._thread.join()
            os.close(self._listener)

    def _delay_of(self, thread: int) -> float:
        delays = list(self.delays.items())
        return next((delay for process, delay in delays if os.path.exists(f"/proc/{process}/task/{thread}")), 0)

    def _serve(self) -> None:
        poller = select.poll()
        poller.register(self._listener, select.POLLIN)
        held: list[tuple[float, int]] = []  # when a call is due, and its ID
        while not self._closed:
            wait = min([0.1, *(due - time.monotonic() for due, _ in held)])
            events = poller.poll(max(0.0, 1000 * wait))
            if events and not events[0][1] & select.POLLIN:
                return  # all filtered processes have ended
            try:
                if events:
                    notification = bytearray(NOTIF_SIZE)
                    fcntl.ioctl(self._listener, NOTIF_RECV, notification)
                    call, thread = struct.unpack_from("QI", notification)
                    held.append((time.monotonic() + self._delay_of(thread), call))
                    held.sort()
                while held and held[0][0] <= time.monotonic():
                    fcntl.ioctl(self._listener, NOTIF_SEND, struct.pack("QqiI", held.pop(0)[1], 0, 0, FLAG_CONTINUE))
            except FileNotFoundError:
                pass  # the caller was interrupted or killed meanwhile
