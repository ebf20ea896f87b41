"""Models of `press`."""

from mulin.apps.press.models.articles import Article, Kind, Photo, Praise, Review, Revision, State
from mulin.apps.press.models.branding import Identity
from mulin.apps.press.models.issues import Correction, Issue, Output, Page, Slot
from mulin.apps.press.models.permits import Permit
from mulin.apps.press.models.street_signs import Sign, SignKind, SignState
from mulin.apps.press.models.working_methods import Method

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
