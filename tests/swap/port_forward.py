"""Publishes a single port of a node, as a container's port mapping does."""

import contextlib
import socket
import threading

from swap_cluster import free_port


def _copy(source: socket.socket, sink: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            sink.sendall(data)
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_RDWR)


def _relay(client: socket.socket, target: str) -> None:
    host, port = target.split(":")
    with client, contextlib.suppress(OSError), socket.create_connection((host, int(port))) as server:
        back = threading.Thread(target=_copy, args=(server, client), daemon=True)
        back.start()
        _copy(client, server)
        back.join()


def forward_to(target: str) -> str:
    """Returns an address that leads to `target` until this process exits. The port 1000 above it stays closed."""
    port = free_port(also_above=1000)
    listener = socket.create_server(("127.0.0.1", port))

    def accept() -> None:
        while True:
            threading.Thread(target=_relay, args=(listener.accept()[0], target), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return f"127.0.0.1:{port}"
