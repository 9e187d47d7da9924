"""The parts of faults.py: the two systems, the injection of faults, and the clients that measure."""
