"""path_proxy.py PORT PATH NODE: a reverse proxy that serves a node below a path, and answers in chunks."""

import http.client
import posixpath
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote, unquote

PORT, PATH, NODE = int(sys.argv[1]), sys.argv[2], sys.argv[3]
OF_ONE_HOP = ("connection", "content-length", "transfer-encoding", "date", "server")


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if not self.path.startswith(PATH + "/") or self.path.startswith(PATH + "//"):
            return self.send_error(404)
        node = http.client.HTTPConnection(NODE)
        path, mark, query = self.path.removeprefix(PATH).partition("?")
        normalized = quote(posixpath.normpath(unquote(path)))
        node.request(self.command, normalized + mark + query, body or None, dict(self.headers))
        response = node.getresponse()
        content = response.read()
        node.close()
        self.send_response(response.status)
        for name, value in response.getheaders():
            if name.lower() not in OF_ONE_HOP:
                self.send_header(name, value)
        if response.status in (204, 304):
            return self.end_headers()
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        pieces = [content[at:at + 1000] for at in range(0, len(content), 1000)]
        self.wfile.write(b"".join(b"%x\r\n%s\r\n" % (len(piece), piece) for piece in [*pieces, b""]))

    do_GET = do_PUT = do_POST = do_DELETE = forward


server = ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
print("listening", flush=True)
server.serve_forever()
