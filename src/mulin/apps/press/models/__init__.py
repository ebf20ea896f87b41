"""Models of `press`."""

from mulin.apps.press.models.articles import Article, Kind, Photo, Praise, Review, Revision, State
from mulin.apps.press.models.identity import Identity
from mulin.apps.press.models.issues import Correction, Issue, Output, Page, Slot
from mulin.apps.press.models.methods import Method
from mulin.apps.press.models.permits import Permit
from mulin.apps.press.models.signs import Sign, SignKind, SignState

__all__ = [
    "Article",
    "Correction",
    "Identity",
    "Issue",
    "Kind",
    "Method",
    "Output",
    "Page",
    "Permit",
    "Photo",
    "Praise",
    "Review",
    "Revision",
    "Sign",
    "SignKind",
    "SignState",
    "Slot",
    "State",
]
