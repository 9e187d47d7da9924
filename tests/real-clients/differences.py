"""Where a node answers otherwise than Consul. Each name is a row of the table in core/consul/compatibility.md."""

import re

# A request that shows one of these ends with `~ STATUS NAME`: the node's status, and the name.
OF_SINGLE_REQUESTS = [
    "bad input", "other words", "unknown IDs", "old clients", "limits", "wider limits", "not served", "Connect",
    "kinds of checks", "newer fields", "unknown fields", "namespaces", "filters", "slashes", "count of locks",
    "sessions", "first failure", "same value", "registering again", "defaults", "any case", "members in the catalog",
    "IDs of nodes", "coordinates", "a service and its check", "cache",
]


def each_object(change):
    """Applies `change` to all objects of both bodies, the inner ones first."""
    def changed(value):
        if isinstance(value, list):
            return [changed(one) for one in value]
        return change({name: changed(one) for name, one in value.items()}) if isinstance(value, dict) else value

    def rule(request, consul, node):
        for response in consul, node:
            response["json"] = changed(response["json"])

    return rule


def without(fields, *names):
    return {name: value for name, value in fields.items() if name not in names}


def longer_errors(request, consul, node):
    if consul["status"] >= 400 and consul["text"] and node["text"].startswith(consul["text"]):
        node["text"] = consul["text"]


def errors_of_json(request, consul, node):
    if "unknown field" not in consul["text"]:
        for response in consul, node:
            response["text"] = re.sub(r"^(Request decode failed|Failed to parse body): .*", r"\1", response["text"])


def more_headers(request, consul, node):
    lists = "catalog/datacenters", "coordinate/", "event/list", "query/"
    if request.target.startswith(lists) or request.target.endswith("?raw"):
        node["headers"] = [name for name in node["headers"] if name in consul["headers"]]


def facts_of_reads(request, consul, node):
    if request.target.startswith(("txn", "query/")) and isinstance(consul["json"], dict):
        consul["json"] = without(consul["json"], "Index", "KnownLeader", "LastContact", "ConsistencyLevel")
    if request.target.startswith("txn") and consul["json"] is not None:
        consul["headers"] = []


@each_object
def derived_addresses(fields):
    for name in {"TaggedAddresses", "ServiceTaggedAddresses"} & set(fields):
        given = without(fields[name] or {}, "lan_ipv4", "wan_ipv4", "lan_ipv6", "wan_ipv6")
        fields[name] = {tag: address for tag, address in given.items() if address != fields.get("Address")}
    return fields


@each_object
def texts_of_checks(fields):
    check = fields.get("CheckID", "")
    if check == "serfHealth":
        return without(fields, "Name", "Output")
    if "maintenance" in check and "no reason" in fields["Notes"]:
        return {**fields, "Notes": ""}
    unnamed = check and fields["Name"] == f"Service '{fields['ServiceName']}' check"
    return {**fields, "Name": check} if unnamed else fields


def order_of_checks(request, consul, node):
    def ordered(value):
        if isinstance(value, list) and value and isinstance(value[0], dict) and "CheckID" in value[0]:
            return sorted(value, key=lambda check: (check["Node"], check["CheckID"]))
        return value

    each_object(lambda fields: {name: ordered(value) for name, value in fields.items()})(request, consul, node)
    for response in consul, node:
        response["json"] = ordered(response["json"])


def lists_of_the_agent(request, consul, node):
    def fewer(fields):
        if "AggregatedStatus" in fields:
            fields["Checks"] = [without(check, "Type") for check in fields["Checks"] or []
                                if check["CheckID"] != "serfHealth"]
        return without(fields, "CreateIndex", "ModifyIndex")

    if request.target.startswith("agent/"):
        each_object(fewer)(request, consul, node)


def facts_of_servers(request, consul, node):
    def comparable(fields):
        if "consul" in (fields.get("Service"), fields.get("ServiceName")):
            return without(fields, "Port", "ServicePort", "Meta", "ServiceMeta")
        if "Addr" in fields:
            tags = {name: fields["Tags"][name] for name in ("role", "dc", "id", "segment", "vsn")}
            return {"Name": fields["Name"], "Addr": fields["Addr"], "Status": fields["Status"], "Tags": tags}
        if "Voter" in fields or "Servers" in fields:
            return without(fields, "ID", "Address", "Index")
        if "DebugConfig" in fields:
            config = without(fields["Config"], "Version", "Revision", "SessionTTLMin")
            return {"parts": sorted(fields), "Config": config, "Member": fields["Member"]}
        return fields

    each_object(comparable)(request, consul, node)
    if request.target.startswith("status/"):
        for response in consul, node:
            response["json"] = re.sub(r":\d+", ":port", str(response["json"]))


@each_object
def empty_fields(fields):
    return {name: value for name, value in fields.items() if value not in (None, "", "0s", False, [], {})}


# These show in many answers. A rule takes its difference out of both, in this order.
OF_MANY_REQUESTS = {
    "longer errors": longer_errors,
    "errors of JSON": errors_of_json,
    "more headers": more_headers,
    "facts of reads": facts_of_reads,
    "derived addresses": derived_addresses,
    "lists of the agent": lists_of_the_agent,
    "order of checks": order_of_checks,
    "texts of checks": texts_of_checks,
    "facts of servers": facts_of_servers,
    "empty fields": empty_fields,
}
