"""Newspaper layout: stories are measured, fitted to pages and typeset, all from data.

`fit_stories_to_pages` decides which piece stands where, `fit_to_fewest_pages` on how many pages and in what print;
`render_issue_pdf` sets what was decided. Lines are broken here and not by the typesetter, so the height of every piece
at every width is known exactly before anything is compiled.
"""

from mulin.engines.typeset.newspaper.copyfit import LineBlock, break_into_lines, split_text_at_line_limit
from mulin.engines.typeset.newspaper.fit import fit_stories_to_pages
from mulin.engines.typeset.newspaper.grid import A3, Grid
from mulin.engines.typeset.newspaper.layout import DroppedStory, Frame, Layout
from mulin.engines.typeset.newspaper.page_count import fit_to_fewest_pages
from mulin.engines.typeset.newspaper.photo_removal import remove_photo_from_pdf, render_pdf_page_png
from mulin.engines.typeset.newspaper.rendering import render_issue_pdf, render_issue_pngs
from mulin.engines.typeset.newspaper.story import Filler, Newspaper, Photo, Story
from mulin.engines.typeset.newspaper.table import Table

__all__ = [
    "A3",
    "DroppedStory",
    "Filler",
    "Frame",
    "Grid",
    "Layout",
    "LineBlock",
    "Newspaper",
    "Photo",
    "Story",
    "Table",
    "break_into_lines",
    "fit_stories_to_pages",
    "fit_to_fewest_pages",
    "remove_photo_from_pdf",
    "render_issue_pdf",
    "render_issue_pngs",
    "render_pdf_page_png",
    "split_text_at_line_limit",
]
