"""The site-wide search page.

`views` shows it, `sources` declares the searchable kinds of row, `querysets` filters each, and `query` runs them.
"""

from mulin.portal.search.views import FEW, ROWS, show_search_results

__all__ = ["FEW", "ROWS", "show_search_results"]
