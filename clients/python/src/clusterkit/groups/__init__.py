"""Worker groups, in which workers hold partitions and routers find the worker of a key."""
