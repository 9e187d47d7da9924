"""send_requests.py FILE: sends the requests in a JSON file, and prints the status and the start of each response.

Each request is [address, method, target, headers].
"""
import http.client
import json
import sys
from pathlib import Path


def send(address: str, method: str, target: str, headers: dict[str, str]) -> tuple[int, str]:
    connection = http.client.HTTPConnection(address, timeout=30)
    try:
        connection.request(method, target, "{}" if method in ("PUT", "POST", "PATCH") else None, headers)
        response = connection.getresponse()
        return response.status, response.read(500).decode(errors="replace")
    finally:
        connection.close()


print(json.dumps([send(*request) for request in json.loads(Path(sys.argv[1]).read_text())]))
