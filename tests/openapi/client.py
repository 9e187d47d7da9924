"""Requests to one node."""

import http.client
import json
from urllib.parse import quote, urlencode

from nodes import TIMEOUT


class Answer:
    def __init__(self, response):
        self.status = response.status
        self.headers = {name.lower(): value for name, value in response.getheaders()}
        self.kind = self.headers.get("content-type", "").partition(";")[0]
        self.body = response.read()

    def text(self):
        return self.body.decode("utf-8", "replace")

    def json(self):
        return json.loads(self.body)


def ask(address, method, path, query=None, body=None, headers=None):
    """`body`: bytes as they are, or a value that is sent as JSON."""
    headers = dict(headers or {})
    if body is not None and not isinstance(body, bytes):
        body = json.dumps(body).encode()
        headers["Content-Type"] = "application/json"
    target = path + ("?" + urlencode(query, doseq=True) if query else "")
    connection = http.client.HTTPConnection(address, timeout=TIMEOUT)
    try:
        connection.request(method, target, body, headers)
        return Answer(connection.getresponse())
    finally:
        connection.close()


def filled(path, values):
    """The path with its {…} parts."""
    for name, value in values.items():
        path = path.replace("{" + name + "}", quote(str(value)))
    return path
