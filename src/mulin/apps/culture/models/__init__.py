"""Models of `culture`."""

from mulin.apps.culture.models.activities import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.models.associations import Association, FilingRule, YearAccount
from mulin.apps.culture.models.lessons import FinishedLesson, Lesson, Upload

__all__ = [
    "Activity",
    "Association",
    "FilingRule",
    "FinishedLesson",
    "Lesson",
    "Occasion",
    "Presence",
    "SignUp",
    "Upload",
    "YearAccount",
]
