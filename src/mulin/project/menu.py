"""The former path of the menu entries of `mulin.operations` and `mulin.checklist`.

It is not an alias in former.toml: Mulin imports `menu` from every app at start, which would warn each time.
"""
