"""An HTTP relay in front of a store with callbacks, which makes the copies from that store slow."""
import contextlib
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from nodes import free_port
from store_machines import ask_store


class Relayed(BaseHTTPRequestHandler):
    def relay(self):
        relay, body = self.server, self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.command == "GET" and self.path.startswith("/partitions/"):
            self.respond(*relay.copy(self.path))
        else:
            self.respond(*ask_store(relay.target, self.command, self.path, body=body))

    def respond(self, status, text, breaks_off=False):
        if status == 0:  # The store has not responded, so the relay does not either.
            return
        body = text.encode()
        with contextlib.suppress(ConnectionError):  # The other side may have given up.
            self.send_response_only(status)
            self.send_header("Content-Length", len(body))
            if status == 307:
                self.send_header("Location", text)
            self.end_headers()
            self.wfile.write(body[:len(body) // 2] if breaks_off else body)

    do_GET = do_PUT = do_POST = relay


class CopyRelay(ThreadingHTTPServer):
    """Relays from `address` to `target` until close().

    A copy has the partition as of its start, and takes as many milliseconds as the file `delay_file` says.
    """
    request_queue_size = 128

    def __init__(self, target, delay_file):
        super().__init__(("127.0.0.1", free_port()), Relayed)
        self.target, self.delay_file, self.address = target, delay_file, f"127.0.0.1:{self.server_port}"
        self.held, self.lock, self.is_open = 0, threading.Lock(), threading.Event()
        self.is_open.set()
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()

    @contextlib.contextmanager
    def holding_copies(self):
        """Holds new copies back, and counts them in `held`.

        At the end, every other one breaks off in the middle. The rest are requested from the store only then.
        """
        self.is_open.clear()
        try:
            yield
        finally:
            self.is_open.set()

    def copy(self, path):
        """Returns the status, the body, and whether the response breaks off."""
        response = ask_store(self.target, "GET", path)
        if self.is_open.is_set():
            time.sleep(int(self.delay_file.read_text()) / 1000)
            return *response, False
        with self.lock:
            self.held += 1
            breaks_off = self.held % 2 == 0
        self.is_open.wait()
        return *(response if breaks_off else ask_store(self.target, "GET", path)), breaks_off
