"""Groups: a worker that holds partitions, and a router that finds the worker of a key."""
