"""Chooses the TLS parameters of a subscription. The target's server parses them with its own libpq, which may be older.

A connection reports what the user has set, in a variable or a service file, together with all defaults of its libpq.
"""
import ctypes
import itertools

import psycopg2  # type: ignore

# Every supported server knows these. Their defaults are passed too, or else the server's environment would apply.
ALWAYS_PASSED = {"sslmode", "sslcompression", "sslsni", "ssl_min_protocol_version"}


class Option(ctypes.Structure):
    """This is libpq's PQconninfoOption."""
    _fields_ = [*((name, ctypes.c_char_p) for name in ("keyword", "envvar", "compiled", "val", "label", "dispchar")),
                ("dispsize", ctypes.c_int)]


def set_by_user() -> set[str]:
    """Returns the parameters that a variable or a service file changes. psycopg2 has no function for this."""
    libpq = ctypes.CDLL(psycopg2._psycopg.__file__)  # This finds the libpq that psycopg2 has loaded.
    libpq.PQconndefaults.restype = ctypes.POINTER(Option)
    options = libpq.PQconndefaults()
    names = {option.keyword.decode() for option in itertools.takewhile(lambda option: option.keyword, options)
             if option.val != option.compiled}
    libpq.PQconninfoFree(options)
    return names


def tls_parameters(reported: dict[str, str]) -> dict[str, str]:
    """Returns those of a connection's parameters that the subscription needs for the same protection."""
    passed = ALWAYS_PASSED | set_by_user()
    return {name: value for name, value in reported.items() if name.startswith("ssl") and name in passed}
