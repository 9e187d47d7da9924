"""The timer and the threads that background plans share."""
