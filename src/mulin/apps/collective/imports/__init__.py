"""The imports of a collective's assets, contracts and members."""
