"""The template tags of `mediation`."""
