"""The parts of loop_turns.py."""
