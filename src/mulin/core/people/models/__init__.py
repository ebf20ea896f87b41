"""The models of people, households and what is recorded about them."""

from mulin.core.people.models.contacts import ContactRecord, TimeAway
from mulin.core.people.models.erased_counts import ErasedCount
from mulin.core.people.models.journal import Change, DwellingChange, Edit
from mulin.core.people.models.residence import Dwelling, RecordReview
from mulin.core.people.models.residents import (
    REQUEST_STATUS,
    Consent,
    DataRequest,
    Delegation,
    Departure,
    Different,
    Household,
    Merge,
    Person,
    Proof,
    Purpose,
    ResidentAndGuestManager,
    ResidentManager,
    Vacancy,
    register_service_labels,
)
from mulin.core.people.models.sensitive import (
    APPROVE,
    SENSITIVE,
    Handover,
    HandoverSubject,
    IdentityNumber,
    Mark,
    MarkKind,
)

__all__ = [
    "APPROVE",
    "REQUEST_STATUS",
    "SENSITIVE",
    "Change",
    "Consent",
    "ContactRecord",
    "DataRequest",
    "Delegation",
    "Departure",
    "Different",
    "Dwelling",
    "DwellingChange",
    "Edit",
    "ErasedCount",
    "Handover",
    "HandoverSubject",
    "Household",
    "IdentityNumber",
    "Mark",
    "MarkKind",
    "Merge",
    "Person",
    "Proof",
    "Purpose",
    "RecordReview",
    "ResidentAndGuestManager",
    "ResidentManager",
    "TimeAway",
    "Vacancy",
    "register_service_labels",
]
