"""Storing a form once, however often it is sent; no view has to do anything for it."""
