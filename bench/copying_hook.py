"""The data hook of hook_growth.py, for a script sink in the mode `stream`.

Each copy from another node takes as many milliseconds as the file `copy-ms` says. The hook appends the time of its
end to the file `fetches`.
"""

import json
import os
import sys
import time

NODE = os.environ["CLUSTERKIT_NODE"]

for event in map(json.loads, sys.stdin):
    if event.get("copy_to_node") == NODE and set(event["copy_from_nodes"]) - {NODE} and os.path.exists("copy-ms"):
        with open("copy-ms", encoding="utf-8") as file:
            time.sleep(int(file.read()) / 1000)
        with open("fetches", "a", encoding="utf-8") as file:
            file.write(f"{time.time()}\n")
    os.write(3, b"%d\n" % event["seq"])
