"""A worker's private field notes (民情日记), from which residents' voices can be created."""
