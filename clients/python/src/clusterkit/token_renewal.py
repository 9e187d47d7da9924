"""The plan that repeats a request when the node refuses a token that its file no longer has."""

from __future__ import annotations

import re
import time
from dataclasses import replace

from clusterkit.messages import Answer
from clusterkit.plans import Ask, Pause, Plan, ReadToken

# A request with a refused token waits this many seconds for the file before its caller may send it again.
_REFUSED_TOKEN_PAUSE = 0.5
_READ_INTERVAL = 0.05


def exchange(ask: Ask) -> Plan[Answer]:
    """Sends a request, and returns the response. It raises what the step does.

    While a new token may still arrive, a refusal gets the status 503, so that callers retry it as they do in
    an outage.
    """
    deadline = time.monotonic() + ask.timeout
    while True:
        response: Answer = yield ask
        file, token = response.token_file, response.token
        if file is None:
            return response
        response, may_be_renewed = file.record(ask.request.target, token, response)
        if response.status not in (401, 429):
            return response
        until = min(time.monotonic() + (_REFUSED_TOKEN_PAUSE if may_be_renewed else 0.0), deadline)
        has_changed = yield from _await_change(token, until, deadline)
        left = deadline - time.monotonic()
        if not has_changed or left <= 0:
            return replace(response, status=503) if may_be_renewed or has_changed else response
        # A long poll must not wait again, because its caller's deadline allows for one wait.
        target = re.sub(r"(?<=[?&]wait=)[^&]*", "0ms", ask.request.target)
        ask = replace(ask, request=replace(ask.request, target=target), timeout=left)


def _await_change(refused: str, until: float, deadline: float) -> Plan[bool]:
    while True:
        try:
            current = yield ReadToken(max(deadline - time.monotonic(), _READ_INTERVAL))
        except (OSError, ValueError):  # The refusal says more, and the next request reports the file.
            return False
        left = until - time.monotonic()
        if current != refused or left <= 0:
            return bool(current != refused)
        yield Pause(min(left, _READ_INTERVAL))
