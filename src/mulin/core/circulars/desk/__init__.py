"""The staff pages of circulars."""
