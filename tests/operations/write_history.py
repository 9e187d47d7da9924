"""Knows which values a key may have, from the writes that clients have sent."""
import itertools
import threading
from collections import defaultdict


class WriteHistory:
    """The values are rising numbers, and a key has one write at a time. The class is thread-safe."""

    def __init__(self):
        self.lock, self.numbers, self.busy = threading.Lock(), itertools.count(1), set()
        self.sent, self.acknowledged, self.unanswered = defaultdict(set), {}, set()

    def begin(self, key):
        """Returns the value to write, or None if another write of the key is running."""
        with self.lock:
            if key in self.busy:
                return None
            self.busy.add(key)
            value = str(next(self.numbers))
            self.sent[key].add(value)
            return value

    def end(self, key, value, status):
        """The status is 0 if there was no response."""
        with self.lock:
            self.busy.remove(key)
            if status == 200:
                self.acknowledged[key] = value
            elif status == 0:
                self.unanswered.add(value)

    def allows(self, key, value, acknowledged):
        """Says whether a read may return `value`, if `acknowledged` was the key's value when the read began.

        A failed write may take effect. Only one without a response may do so after a later write, because a frozen
        store still has the request.
        """
        with self.lock:
            return value in self.sent[key] and (int(value) >= int(acknowledged) or value in self.unanswered)
