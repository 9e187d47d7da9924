"""file_demo.py BUILD: grows a sharded directory and replaces a disk, and exits with 1 if a file is wrong afterward."""
import shutil
import sys
from contextlib import closing

from file_client import FileClient
from file_servers import FileServers

NAMES = [".profile", *(f"photo-{number}" for number in range(11))]

with FileServers(sys.argv[1], "cluster.partition_count=12") as cluster, closing(FileClient(cluster.seeds)) as client:
    print(f"1. Start three machines, and upload {len(NAMES)} files.")
    cluster.add(3)
    for name in NAMES:
        (cluster.directory / name).write_text(f"This is {name}.")
        client.upload(cluster.directory / name)

    print("2. Add a fourth machine.")
    cluster.add()

    print("3. Give node-2 an empty disk.")
    victim = cluster.machines[1]
    victim.kill_server()
    shutil.move(victim.directory / "files", victim.directory / "old-disk")
    victim.start_server()
    cluster.settle()

    found, download = 0, cluster.directory / "download"
    for name in NAMES:
        client.download(name, download)
        found += download.read_text() == f"This is {name}."
    print(f"{found} of {len(NAMES)} files are there.")
sys.exit(found != len(NAMES))
