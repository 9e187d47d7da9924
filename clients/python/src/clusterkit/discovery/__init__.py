"""Service discovery: the plans of Services, a registration that stays alive, and a watched list."""
