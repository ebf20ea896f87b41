"""The template tags of `surveys`."""
