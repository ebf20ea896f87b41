"""The search page: `views` shows it, `sources` lists what can be found, `query` reads all sources at once."""

from mulin.portal.search.views import FEW, ROWS, search

__all__ = ["FEW", "ROWS", "search"]
