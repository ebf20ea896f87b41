"""The search page: `views` shows it, `sources` lists what can be found, `query` reads all sources at once."""

from mulin.portal.search.views import FEW, ROWS, show_search_results

__all__ = ["FEW", "ROWS", "show_search_results"]
