"""The monthly indicators of the "four distances": computing, storing and reading them."""
