"""docs/openapi.yaml with its references resolved, and what it says about an answer."""

import json
import re

import yaml
from jsonschema import Draft202012Validator

NAME = "docs/openapi.yaml"
# What HTTP itself needs, and every answer may have.
PLUMBING = {"connection", "content-length", "content-type", "date", "transfer-encoding"}


class Description:
    def __init__(self):
        with open(NAME, encoding="utf-8") as file:
            self.document = yaml.safe_load(file)
        self.operations = {}
        for path, item in self.document["paths"].items():
            shared = item.get("parameters", [])
            for method in item.keys() - {"parameters"}:
                operation = dict(item[method])
                operation["parameters"] = shared + operation.get("parameters", [])
                name = f"{method.upper()} {path}"
                self.operations[name] = Operation(name, self.resolved(operation))

    def resolved(self, part):
        """Without $ref and allOf, and closed: an object has only the fields that are described."""
        if isinstance(part, list):
            return [self.resolved(one) for one in part]
        if not isinstance(part, dict):
            return part
        part = dict(part)
        pieces = part.pop("allOf", [])
        if "$ref" in part:
            pieces = [self.find(part.pop("$ref")), *pieces]
        whole = {}
        for piece in pieces:
            merge(whole, self.resolved(piece))
        merge(whole, {key: self.resolved(value) for key, value in part.items()})
        if "properties" in whole:
            whole.setdefault("additionalProperties", False)
        return whole

    def find(self, reference):
        found = self.document
        for key in reference.removeprefix("#/").split("/"):
            found = found[key]
        return found


def merge(whole, more):
    for key, value in more.items():
        if isinstance(value, dict) and isinstance(whole.get(key), dict):
            merge(whole[key], value)
        elif key == "required" and isinstance(whole.get(key), list):
            whole[key] += value
        else:
            whole[key] = value


class Operation:
    def __init__(self, name, facts):
        self.name = name  # "GET /v1/nodes/{id}"
        self.method, self.path = name.split(" ")
        self.parameters = facts["parameters"]
        self.responses = facts["responses"]

    def query_parameters(self):
        return {one["name"] for one in self.parameters if one["in"] == "query"}

    def example_of(self, place):
        """The values of the parameters that a request must have in its path or query."""
        values = {}
        for one in self.parameters:
            if one["in"] != place or not one.get("required"):
                continue
            if "example" not in one:
                raise AssertionError(f"{self.name}: {NAME} has no example of the parameter '{one['name']}'")
            values[one["name"]] = one["example"]
        return values

    def response_to(self, status):
        return self.responses.get(str(status)) or self.responses.get(f"{status // 100}XX")

    def faults_of(self, answer):
        """What an answer has that is not described, and what it lacks: a line for each."""
        response = self.response_to(answer.status)
        where = f"{self.name} answers {answer.status}"
        if response is None:
            return [f"{where}, which {NAME} does not describe: {answer.text()}"]
        faults = list(faults_of_headers(response, answer))
        content = response.get("content", {})
        if answer.body or content:
            faults += faults_of_content(content, answer)
        return [f"{where} {fault}" for fault in faults]


def faults_of_headers(response, answer):
    described = {name.lower(): header for name, header in response.get("headers", {}).items()}
    for name in answer.headers.keys() - described.keys() - PLUMBING:
        yield f"with the header {name}, which {NAME} does not describe"
    for name, header in described.items():
        if header.get("required") and name not in answer.headers:
            yield f"without the header {name}, which {NAME} requires"


def faults_of_content(content, response):
    if response.kind not in content:
        return [f"as '{response.kind}', but {NAME} has {', '.join(content) or 'no content'}"]
    if response.kind != "application/json":
        return []
    errors = Draft202012Validator(content[response.kind]["schema"]).iter_errors(json.loads(response.body))
    return [line for error in errors for line in lines_of(error)]


def lines_of(error):
    """One error of the validator. Of a oneOf, what is wrong with the alternative that fits best."""
    if error.context:
        alternatives = {}
        for inner in error.context:
            alternatives.setdefault(inner.schema_path[0], []).append(inner)
        return [line for inner in min(alternatives.values(), key=len) for line in lines_of(inner)]
    place = "".join("[]" if isinstance(key, int) else f".{key}" for key in error.absolute_path).lstrip(".")
    prefix = place + "." if place else ""
    if error.validator == "additionalProperties":
        unknown = error.instance.keys() - error.schema["properties"].keys()
        return [f"with the field {prefix}{name}, which {NAME} does not describe" for name in sorted(unknown)]
    if error.validator == "required":
        missing = re.match("'(.*)' is a required property", error.message)[1]
        return [f"without the field {prefix}{missing}, which {NAME} requires"]
    return [f"with {place or 'a body'}, where {error.message}"]
