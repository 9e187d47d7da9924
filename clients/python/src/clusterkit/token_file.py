"""Carries requests through the renewal of a token. See "Token files" in docs/reference/clients.md."""

from __future__ import annotations

import os
import time
from dataclasses import dataclass, replace

from clusterkit.messages import Answer

_MAX_TOKEN_SIZE, _MAX_TOKEN_FILE_SIZE = 4096, 8192
# A token may be refused, or its file may be unusable, for this many seconds before that is a final error.
RENEWAL_GAP = 5.0

File = str | os.PathLike[str]


@dataclass(frozen=True)
class _Refusal:
    token: str
    response: Answer
    since: float


class TokenFile:
    """What all requests of a client know about its token file.

    It is thread-safe without a lock, which a fork or a file that hangs could leave locked.
    """

    def __init__(self, file: File) -> None:
        self._file, self._last = file, ""
        self._was_accepted = False  # A node has accepted a token from this file.
        self._unusable_since: float | None = None
        self._refusal: _Refusal | None = None  # This is the last 401, unless a request was accepted since.

    def read(self) -> str:
        """Returns the file's token, or the former one while the file is being rewritten.

        It raises OSError and ValueError for a file that stays unusable.
        """
        try:
            token = read_token(self._file)
        except (OSError, ValueError):
            since = self._unusable_since = self._unusable_since or time.monotonic()
            if not self._was_accepted or time.monotonic() - since >= RENEWAL_GAP:
                raise
            return self._last
        self._last, self._unusable_since = token, None
        return token

    def record(self, target: str, token: str, response: Answer) -> tuple[Answer, bool]:
        """Returns the response that applies, and whether it refuses a token whose successor may still arrive.

        After several refusals, a node responds with 429 for a minute. That must neither hide the cause nor
        delay the next token.
        """
        known = self._refusal
        if known is not None and known.token != token:
            known = None
        if response.status == 401:
            known = self._refusal = _Refusal(token, response, known.since if known else time.monotonic())
        if known is not None and response.status in (401, 429):
            return known.response, self._was_accepted and time.monotonic() - known.since < RENEWAL_GAP
        if response.status == 429 and self._was_accepted:
            return replace(response, headers={**response.headers, "retry-after": "1"}), False
        # The probes outside /v1 ignore the token.
        if target.startswith("/v1/") and (response.status < 400 or response.status in (404, 409)):
            self._was_accepted = True
            if token == self._last:
                self._refusal = None
        return response, False


def read_token(file: File) -> str:
    """Returns the token in a file. Raises OSError if it is unreadable, and ValueError if it has none."""
    with open(file, "rb") as opened:
        content = opened.read(_MAX_TOKEN_FILE_SIZE + 1)
    if content.startswith((b"\xff\xfe", b"\xfe\xff")):
        raise ValueError(f"{os.fspath(file)} is in UTF-16; save it as UTF-8")
    text = content.decode("utf-8", "replace") if len(content) <= _MAX_TOKEN_FILE_SIZE else ""
    return checked_token(text, f"the token in {os.fspath(file)}")


def checked_token(text: str, place: str) -> str:
    """Returns the token in `text`. Its ValueError names the place, and never shows the text."""
    token = text.removeprefix("\ufeff").strip(" \t\r\n\v\f")
    if not 0 < len(token) <= _MAX_TOKEN_SIZE or not all("!" <= letter <= "~" for letter in token):
        raise ValueError(f"{place} is none: expected is one word, as the node has told it")
    return token
