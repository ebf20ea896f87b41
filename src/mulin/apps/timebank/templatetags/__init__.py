"""The template tags of `timebank`."""
