"""Models of `care`."""

from mulin.apps.care.models.assessments import Assessment, Ban, Helper
from mulin.apps.care.models.contacts import Ask, Contact, Emergency
from mulin.apps.care.models.follow_ups import URGENT, FollowUp
from mulin.apps.care.models.pairing import OPEN, Pair, Run
from mulin.apps.care.models.visits import Visit, VisitReport

__all__ = [
    "OPEN",
    "URGENT",
    "Ask",
    "Assessment",
    "Ban",
    "Contact",
    "Emergency",
    "FollowUp",
    "Helper",
    "Pair",
    "Run",
    "Visit",
    "VisitReport",
]
