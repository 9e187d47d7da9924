"""A service that is sharded by two callbacks. The node decides which calls run, and the library runs them."""
