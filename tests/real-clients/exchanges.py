"""Reads the files of requests/, and sends their lines to a server."""

import dataclasses
import http.client
import json
import re
import urllib.parse

LINE = re.compile(r"(?:(?P<keeps>\w+) = )?(?P<method>[A-Z]+) (?P<target>.*?)(?: \| (?P<body>.*?))?"
                  r"(?: ~ (?P<status>\d+) (?P<difference>[\w ]+))?")
UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
HEADERS = ["X-Cache", "X-Consul-Index", "X-Consul-KnownLeader", "X-Consul-LastContact", "X-Consul-ContentHash",
           "X-Content-Type-Options", "Allow"]
CHOSEN = ["CreateIndex", "ModifyIndex", "Index", "ContentHash"]


@dataclasses.dataclass
class Request:
    place: str
    keeps: str
    method: str
    target: str
    body: str
    status: str
    difference: str


def requests_in(path):
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        if line and not line.startswith("#"):
            yield Request(f"{path.name}:{number}", **LINE.fullmatch(line).groupdict(""))


class Server:
    def __init__(self, port):
        self.port, self.kept = port, {}

    def expand(self, text):
        def repeated(found):
            return "".join(found[2].replace("#", str(i)) for i in range(int(found[1])))

        text = re.sub(r"\$(\w+)", lambda found: self.kept.get(found[1], "unknown"), text)
        return re.sub(r"<(\d+)\*([^>]*)>", repeated, text)

    def send(self, request):
        target = urllib.parse.quote(self.expand(request.target), safe="/?&=%:")
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)
        try:
            try:
                connection.request(request.method, "/v1/" + target, self.expand(request.body).encode())
            except (BrokenPipeError, ConnectionResetError):
                pass  # a body that is too large is refused before its end
            response = connection.getresponse()
            return response, response.read().decode()
        finally:
            connection.close()

    def answer(self, request):
        """Status, headers and body, without what each server chooses by itself: IDs, indexes and white space."""
        response, text = self.send(request)
        self.kept["index"] = response.getheader("X-Consul-Index") or self.kept.get("index", "0")
        if request.keeps and response.status == 200:
            self.kept[request.keeps] = json.loads(text)["ID"]
        text = re.sub(r"modify index \d+ != \d+", "modify index", text)
        names = {value: "$" + name for name, value in self.kept.items()}
        text = UUID.sub(lambda found: names.get(found[0], found[0] if "-2222-" in found[0] else "an ID"), text)
        is_json = text and response.getheader("Content-Type", "").startswith("application/json")
        body = json.loads(text, object_hook=without_indexes) if is_json else None
        if request.target.startswith("session/") and isinstance(body, list):  # ordered by their IDs
            body.sort(key=lambda session: (session["Name"], session["LockDelay"], session["ID"], session["TTL"]))
        headers = [name for name in HEADERS if response.getheader(name) and response.status != 500]
        return {"status": response.status, "headers": headers, "json": body, "text": "" if is_json else text.strip()}


def without_indexes(fields):
    """An entry of a key keeps whether it has changed since it was made."""
    if "Key" in fields:
        fields["Changed"] = fields["CreateIndex"] != fields["ModifyIndex"]
    fields.pop("LTime", None)  # the index of an event
    return {name: "chosen" if name in CHOSEN and value else value for name, value in fields.items()}
