"""Models and tools that the apps share; ARCHITECTURE.md gives their import order.

Each may use only what stands to its right; nothing here knows an app.
"""
