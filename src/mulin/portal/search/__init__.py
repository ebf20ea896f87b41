"""The site-wide search page.

`views` shows it, `sources` declares the searchable kinds of row, `querysets` filters each, and `query` runs them.
`answers` answers a question from the public `directory`, once `question` has read it with `everyday_words`.
Staff also find `requests`, `residents`, `tables`, `notes`, and the `pages` of `page_names`; they share `hits`.
"""

from mulin.portal.search.views import RESULTS_PER_PAGE, RESULTS_PER_SECTION, show_search_results

__all__ = ["RESULTS_PER_PAGE", "RESULTS_PER_SECTION", "show_search_results"]
