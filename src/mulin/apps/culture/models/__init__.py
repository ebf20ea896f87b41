"""Models of `culture`."""

from mulin.apps.culture.models.activities import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.models.associations import Association, FilingRule, YearAccount
from mulin.apps.culture.models.lessons import Lesson, Upload

__all__ = [
    "Activity",
    "Association",
    "FilingRule",
    "Lesson",
    "Occasion",
    "Presence",
    "SignUp",
    "Upload",
    "YearAccount",
]
