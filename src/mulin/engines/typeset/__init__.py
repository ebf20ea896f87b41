"""Typesetting of every printed document as PDF, from receipts and cards to posters, minutes and ballots.

`sheet(name, data)` sets checked data in a template of this package with typst, offline, and says which characters
no face of the machine could draw. Content is data and never markup: nothing a person types can become code.
"""

from mulin.engines.typeset.ballot import Ballot
from mulin.engines.typeset.blocks import Bars, Block, Code, Face, Faces, Facts, Framed, Point, Points, Signing, Table
from mulin.engines.typeset.brief import Brief, Section
from mulin.engines.typeset.card import Card
from mulin.engines.typeset.document import BadSheet, Piece
from mulin.engines.typeset.election_ballot import Contest, ElectionBallot
from mulin.engines.typeset.fonts import FontBook, NoFont
from mulin.engines.typeset.form import Blank, Choice, Form, Space
from mulin.engines.typeset.label import Label
from mulin.engines.typeset.large_print import Heading, LargePrint, Paragraph, Question, Step, Steps
from mulin.engines.typeset.letter import Letter
from mulin.engines.typeset.list_sheet import Column, ListSheet
from mulin.engines.typeset.notice import Notice
from mulin.engines.typeset.phone_picture import PhonePicture
from mulin.engines.typeset.poster import Poster
from mulin.engines.typeset.receipt import Slip
from mulin.engines.typeset.record import Record
from mulin.engines.typeset.rendering import Sheet, marks, pictures, sheet
from mulin.engines.typeset.small_form import SmallForm
from mulin.engines.typeset.svg_pages import Drawn
from mulin.engines.typeset.theme import Look
from mulin.engines.typeset.volume import Noted, Volume

__all__ = [
    "BadSheet",
    "Ballot",
    "Bars",
    "Blank",
    "Block",
    "Brief",
    "Card",
    "Choice",
    "Code",
    "Column",
    "Contest",
    "Drawn",
    "ElectionBallot",
    "Face",
    "Faces",
    "Facts",
    "FontBook",
    "Form",
    "Framed",
    "Heading",
    "Label",
    "LargePrint",
    "Letter",
    "ListSheet",
    "Look",
    "NoFont",
    "Noted",
    "Notice",
    "Paragraph",
    "PhonePicture",
    "Piece",
    "Point",
    "Points",
    "Poster",
    "Question",
    "Record",
    "Section",
    "Sheet",
    "Signing",
    "Slip",
    "SmallForm",
    "Space",
    "Step",
    "Steps",
    "Table",
    "Volume",
    "marks",
    "pictures",
    "sheet",
]
