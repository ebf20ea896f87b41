"""Taking down (隐去) public texts and photos of any thread, with a way back.

Words are replaced by a numbered placeholder in the thread's rows and in masks that are read in place of its entries.
The entries themselves, and so the chain, stay as written. docs/practices/takedown.md has the whole of it.
"""
