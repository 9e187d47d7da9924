"""What a client shows to the nodes, and what it wants to see of them."""

from __future__ import annotations

import copy
import os
import ssl
from pathlib import Path

from clusterkit.addresses import Address
from clusterkit.token_file import File as File
from clusterkit.token_file import TokenFile, checked_token, read_token


class Access:
    """Thread-safe. Files are read again when they change. Raises ValueError and OSError for useless ones."""

    def __init__(
        self,
        *,
        token: str | None = None,
        token_file: File | None = None,
        authorities: File | None = None,
        certificate: File | None = None,
        key: File | None = None,
        context: ssl.SSLContext | None = None,
    ) -> None:
        if token is not None and token_file is not None:
            raise ValueError("a token and a file with a token: give one of them")
        if (certificate is None) != (key is None):
            raise ValueError("a certificate and its key belong together")
        if context is not None and (authorities or certificate):
            raise ValueError("a context has its own CAs and certificate: load them there")
        self._token = "" if token is None else checked_token(token.strip(), "the token")
        self.token_file = None if token_file is None else TokenFile(token_file)
        self._authorities, self._certificate, self._key = authorities, certificate, key
        self._given = context
        self.uses_tls = context is not None or authorities is not None or certificate is not None
        self._made: tuple[object, ssl.SSLContext] | None = None  # of files in this state
        if token_file is not None:
            read = read_token(token_file)
            if not Path(token_file).is_file():  # a pipe can be read once
                self._token, self.token_file = read, None
        if self.uses_tls:
            self._context()

    def without_token(self) -> Access:
        """For servers that are no nodes."""
        other = copy.copy(self)
        other._token, other.token_file = "", None
        return other

    def token(self) -> str:
        """Returns the token for the next request, or "" without one. It may read `token_file`."""
        return self._token if self.token_file is None else self.token_file.read()

    def context_for(self, address: Address) -> ssl.SSLContext | None:
        """None: without TLS."""
        return self._context() if self.is_over_tls(address) else None

    def is_over_tls(self, address: Address) -> bool:
        """Returns whether connections to the address use TLS. It reads no file."""
        return address.scheme == "https" if address.scheme else self.uses_tls

    def _context(self) -> ssl.SSLContext:
        if self._given is not None:
            return self._given
        files = (self._authorities, self._certificate, self._key)
        stats = [os.stat(file) for file in files if file is not None]
        state = [(stat.st_dev, stat.st_ino, stat.st_size, stat.st_ctime_ns) for stat in stats]
        if self._made is None or self._made[0] != state:
            context = ssl.create_default_context(cafile=self._authorities)
            context.minimum_version = max(context.minimum_version, ssl.TLSVersion.TLSv1_2)
            # As OpenSSL in the command and in the C++ client, whatever this Python's defaults are.
            context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            if self._certificate is not None:
                context.load_cert_chain(self._certificate, self._key)
            self._made = (state, context)
        return self._made[1]
