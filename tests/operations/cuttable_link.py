"""A TCP relay that a test can cut, so that data waits as it does behind a broken network link."""
import contextlib
import socket
import threading

from nodes import free_port


class CuttableLink:
    """Relays from `address` to `target` until close()."""

    def __init__(self, target):
        host, port = target.split(":")
        self.target, self.is_up = (host, int(port)), threading.Event()
        self.listener = socket.create_server(("127.0.0.1", free_port()))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.heal()
        threading.Thread(target=self.accept, daemon=True).start()

    def cut(self):
        self.is_up.clear()

    def heal(self):
        self.is_up.set()

    def close(self):
        self.heal()
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.relay, args=(self.listener.accept()[0],), daemon=True).start()

    def relay(self, client):
        self.is_up.wait()
        with client, contextlib.suppress(OSError), socket.create_connection(self.target) as server:
            back = threading.Thread(target=self.copy, args=(server, client), daemon=True)
            back.start()
            self.copy(client, server)
            back.join()

    def copy(self, source, sink):
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                self.is_up.wait()
                sink.sendall(data)
        self.is_up.wait()
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)
