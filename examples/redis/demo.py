"""demo.py BUILD: grows, kills and restarts a sharded Redis, and exits with 1 if a key is wrong afterward."""
import sys

from machines import Cluster

with Cluster(sys.argv[1]) as cluster:
    client = cluster.client()
    written: dict[str, bytes] = {}

    def write(count: int) -> None:
        for number in range(len(written), len(written) + count):
            written[f"user:{number}"] = b"value %d" % number
            client.set(f"user:{number}", written[f"user:{number}"])

    print("1. Start three machines, and write 500 keys.")
    cluster.add(3)
    write(500)

    print("2. Add a fourth machine.")
    cluster.add()
    print(f"   Its hook has copied {cluster.machines[3].get('/v1/sinks/shards')['delivered']} partitions.")

    print("3. Kill node-2 and its Redis, write 100 more keys, and start both again.")
    victim = cluster.machines[1]
    victim.kill()
    write(100)
    victim.start_node()
    victim.start_server()
    cluster.settle()

    print("4. Restart each Redis in turn. It comes back empty, and 100 more keys are written meanwhile.")
    for machine in cluster.machines:
        machine.cli("service", "maintenance", "kv", "--wait")
        machine.kill_server()
        write(100)
        machine.start_server()
        machine.cli("service", "resume", "kv", "--wait")
        print(f"   {machine.name} is in sync again.")

    found = sum(client.get(key) == value for key, value in written.items())
    print(f"{found} of {len(written)} keys are there.")
sys.exit(found != len(written))
