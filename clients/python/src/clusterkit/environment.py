"""Reads the options of a client from the CLI's environment variables."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from clusterkit.access import Access
from clusterkit.token_file import read_token
from clusterkit.addresses import checked_address
from clusterkit.identity import Identity

_DEFAULT_ADDRESS = "127.0.0.1:8080"

# Each option has the variable of its name, unless the caller gives one of these arguments.
_REPLACED_BY = {
    "token": ("token", "token_file"),
    "token_file": ("token", "token_file"),
    "authorities": ("authorities", "context"),
    "certificate": ("certificate", "context"),
    "key": ("key", "context"),
    "cluster_id": ("cluster_id",),
}


def options_from(environment: Mapping[str, str], given: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the arguments of a client's constructor. It raises ValueError, which names the variable."""
    found: dict[str, Any] = {
        option: value
        for option, rivals in _REPLACED_BY.items()
        if (value := environment.get(_variable_of(option))) and not any(rival in given for rival in rivals)
    }
    if "token" in found:
        found.pop("token_file", None)
    if "addresses" not in given:
        listed = environment.get("CLUSTERKIT_ADDRESS", "").replace(",", " ").split()
        found["addresses"] = listed or [_DEFAULT_ADDRESS]
    _check(found, given)
    if "token_file" in found:
        with _naming("token_file"):
            token = read_token(found["token_file"])
        if not Path(found["token_file"]).is_file():  # A pipe can be read only once.
            found |= {"token": token, "token_file": None}
    return found | dict(given)


def _check(found: Mapping[str, Any], given: Mapping[str, Any]) -> None:
    with _naming("address"):
        for address in found.get("addresses", ()):
            checked_address(address)
    with _naming("cluster_id"):
        Identity(found.get("cluster_id"))
    with _naming("token"):
        Access(token=found.get("token"))
    with _naming("authorities", file=found.get("authorities")):
        Access(authorities=found.get("authorities"))
    if "certificate" in found or "key" in found:
        options = {**found, **given}
        with _naming("certificate", "key"):
            Access(certificate=options.get("certificate"), key=options.get("key"))


def _variable_of(option: str) -> str:
    return f"CLUSTERKIT_{option.upper()}"


@contextmanager
def _naming(*options: str, file: str | None = None) -> Iterator[None]:
    try:
        yield
    except (ValueError, OSError) as error:
        reason = str(error)
        if isinstance(error, OSError) and (name := error.filename or file):
            reason = f"cannot read {name}: {error.strerror}"
        raise ValueError(f"{' and '.join(map(_variable_of, options))}: {reason}") from None
