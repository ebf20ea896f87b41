"""Mulin (睦邻): neighbourhood governance a sub-district can run on one machine."""

from mulin import former

__version__ = "0.6.0.dev0"

former.install_import_hook()
