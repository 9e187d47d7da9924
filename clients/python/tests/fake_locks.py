"""The responses of a cluster that has sessions and the lock of one key, with its queue."""

from __future__ import annotations

import json
import threading

from fake_node import Asked, Reply, refusal


def wait_of(asked: Asked) -> float:
    return int(asked.query.get("wait", "0ms").removesuffix("ms")) / 1000


class Locks:
    """While `is_down`, it refuses everything. `applied` names the releases and deletions, in order."""

    def __init__(self) -> None:
        self.is_down = self.drops_acquisitions = False
        self.sessions: dict[str, dict[str, str]] = {}
        self.holder, self.value, self.index = "", b"", 0
        self.applied: list[str] = []
        self.queue: list[str] = []  # These sessions wait for the lock.
        self.headers: dict[str, str] = {}  # The responses for the key have these.
        self._changes: list[dict[str, object]] = []
        self._count, self._version, self._key_name = 0, 0, ""
        self._latest: dict[str, Asked] = {}
        self._changed = threading.Condition()

    def expire(self) -> None:
        with self._changed:
            self.sessions.pop(self.holder)
            self._set_holder("")

    def __call__(self, asked: Asked) -> Reply | None:
        with self._changed:
            if self.is_down:
                return refusal(503, "no_leader")
            if asked.path == "/v1/watch":
                return self._poll(asked)
            return self._session(asked) if asked.path.startswith("/v1/sessions") else self._key(asked)

    def _set_holder(self, session: str) -> None:
        self.holder, self._version = session, self._version + 1
        self._changes.append({"change": "set" if session else "deleted", "version": self._version})
        self._changed.notify_all()

    def _poll(self, asked: Asked) -> Reply:
        known = int(asked.query.get("cursor") or self._version)
        self._changed.wait_for(lambda: self._version > known, wait_of(asked))
        return Reply({"changes": self._changes[known:], "cursor": str(self._version)})

    def _await_turn(self, session: str, asked: Asked) -> bool:
        """A later request of the session replaces this one."""
        def is_turn() -> bool:
            return not self.holder and self.queue[:1] == [session]

        def is_over() -> bool:
            return session not in self.sessions or self._latest[session] is not asked

        self._latest[session] = asked
        self.queue += [session] * (session not in self.queue and session in self.sessions)
        self._changed.wait_for(lambda: is_over() or is_turn(), wait_of(asked))
        return not is_over() and is_turn()

    def _leave_queue(self, session: str) -> None:
        self.queue = [one for one in self.queue if one != session]
        self._changed.notify_all()

    def _session(self, asked: Asked) -> Reply:
        if asked.path == "/v1/sessions":
            self._count += 1
            self.sessions[f"s{self._count}"] = json.loads(asked.body)
            return Reply({"id": f"s{self._count}"})
        session = asked.path.split("/")[3]
        if session not in self.sessions:
            return refusal(404, "not_found")
        if asked.method == "DELETE":
            self.applied.append(f"delete {session}")
            del self.sessions[session]
            self._leave_queue(session)
            if self.holder == session:
                self._set_holder("")
        return Reply({"locks": [{"index": self.index}] * (self.holder == session)})

    def _key(self, asked: Asked) -> Reply | None:
        if session := asked.query.get("acquire"):
            self._key_name = asked.path.removeprefix("/v1/kv/")
            if "wait" in asked.query and self.holder != session and not self._await_turn(session, asked):
                return refusal(409, "locked" if session in self.sessions else "no_session")
            if self.holder not in ("", session):
                return refusal(409, "locked")
            if not self.holder:
                self.value, self.index = asked.body, self.index + 1
                self._leave_queue(session)
                self._set_holder(session)
            if self.drops_acquisitions:
                return None
        elif asked.method != "GET":
            if "lock_index" in asked.query:
                if not self.holder or asked.query["lock_index"] != str(self.index):
                    return refusal(409, "fenced")
            elif asked.query["release"] != self.holder:
                return refusal(409, "locked" if self.holder else "not_locked")
            if asked.path == f"/v1/kv/{self._key_name}":
                self.applied.append(f"release {self.holder}")
                self._set_holder("")
        lock = {"X-ClusterKit-Lock-Index": str(self.index), "X-ClusterKit-Lock-Session": self.holder}
        lock["X-ClusterKit-Version"] = str(self._version)
        return Reply(self.value, headers=self.headers | (lock if self.holder else {}))
