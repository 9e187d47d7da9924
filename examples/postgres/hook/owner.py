"""Records which node a server belongs to.

Two nodes can reach one server under different addresses. The drop of one would then delete a database that the other
has closed for a move. Every call records its node before it closes anything, so a drop finds that node here.
"""
import os

from session import Failure, Session

# A restore keeps the first eight digits of the ID. Another cluster has its own record, because its nodes may have
# other IDs. The fences keep it out until it adopts the server.
CLUSTER = os.environ.get("CLUSTERKIT_CLUSTER_ID", "")[:8]


def claim_server(control: Session, address: str, node: str, has_data: bool) -> None:
    """Fails unless the server is recorded for `node` alone. The first call claims it, atomically.

    `has_data` says that the cluster relies on this node's databases there, as for a source or an open. The node is
    then recorded even beside another one, so that neither changes anything until the operator decides.
    """
    nodes = control.value("""
        INSERT INTO clusterkit.owners VALUES (%s, ARRAY[%s])
        ON CONFLICT (cluster) DO UPDATE SET nodes = CASE
            WHEN %s AND NOT owners.nodes @> excluded.nodes THEN owners.nodes || excluded.nodes ELSE owners.nodes END
        RETURNING nodes""", CLUSTER, node, has_data)
    if others := [other for other in nodes if other != node]:
        raise Failure(f"{address} is recorded for {','.join(others)}: correct the address of {node}, or if no "
                      f"other node uses the server, run there: UPDATE clusterkit.owners SET nodes = '{{{node}}}'")
