"""Actions that change people: registration, moving, consent, delegation and data subject requests.

Most write no register entry. The register is public in its structure and cannot be erased, while
addresses, telephone numbers and consents are personal and must be erasable. Consent about a register
number is recorded on that number's thread by the app that asked for it.

Data subject requests and their answers are entries, because they must be provable; these hold only
references and seals. Merging two records of one person, and undoing that, are entries too.
"""

from mulin.core.people.actions.bulk_registration import ImportedPerson, bulk_register_people
from mulin.core.people.actions.consents import record_consent, record_consents_in_bulk, withdraw_consent
from mulin.core.people.actions.data_requests import (
    FIELDS,
    Correction,
    create_data_request,
    grant_copy_request,
    grant_correction_request,
    grant_erasure_request,
    refuse_data_request,
)
from mulin.core.people.actions.delegations import create_delegation, end_delegation
from mulin.core.people.actions.merging import merge_people, record_not_duplicates, remove_second_home, unmerge_people
from mulin.core.people.actions.moves import move_person, record_departure, undo_departure
from mulin.core.people.actions.registration import add_person, compute_person_version, find_or_add_person, update_person

__all__ = [
    "FIELDS",
    "Correction",
    "ImportedPerson",
    "add_person",
    "bulk_register_people",
    "compute_person_version",
    "create_data_request",
    "create_delegation",
    "end_delegation",
    "find_or_add_person",
    "grant_copy_request",
    "grant_correction_request",
    "grant_erasure_request",
    "merge_people",
    "move_person",
    "record_consent",
    "record_consents_in_bulk",
    "record_departure",
    "record_not_duplicates",
    "refuse_data_request",
    "remove_second_home",
    "undo_departure",
    "unmerge_people",
    "update_person",
    "withdraw_consent",
]
