"""Reading, matching and re-encrypting identity numbers."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime

from django.db import transaction
from django.db.models import QuerySet

from mulin.core.gate import Viewer
from mulin.core.people import encryption
from mulin.core.people.models import SENSITIVE, IdentityNumber, Person
from mulin.core.people.queries.sensitive_reads import authorize_sensitive_read, split_into_batches

BATCH_SIZE = 2000  # numbers encrypted anew in one transaction


def read_identity_numbers(
    people: Iterable[Person], *, viewer: Viewer, purpose: str, now: datetime
) -> dict[int, str | None]:
    """Return decrypted identity numbers by person's primary key, logging the access for each person.

    People who have none, or whom the viewer may not see, are left out. None stands for a number whose key
    is lost.
    """
    allowed = authorize_sensitive_read(people, field="identity", purpose=purpose, viewer=viewer, now=now)

    numbers_by_person = {}
    for person_ids in split_into_batches([person.pk for person in allowed]):
        stored_numbers = IdentityNumber.objects.filter(person__in=person_ids).defer("mac", "recorded_at", "recorded_by")
        for stored_number in stored_numbers:
            numbers_by_person[stored_number.person_id] = encryption.decrypt_identity_number(stored_number)
    return numbers_by_person


def find_people_by_identity_numbers(numbers: Iterable[str], *, viewer: Viewer) -> dict[str, list[int]]:
    """Return, for each identity number, the primary keys of the viewer's residents who have it.

    Numbers are in the form that `parse_identity_number` returns. People who have left are found too.
    Nothing is decrypted or logged: the caller logs what it goes on to show.
    """
    keys = encryption.list_encryption_keys()
    numbers_by_hash = {key.hash(number): number for number in numbers for key in keys}
    visible_numbers = IdentityNumber.objects.filter(
        viewer.build_scope_filter(SENSITIVE, "person__place_path"), person__merged_into=None
    )

    people_by_number = defaultdict(list)
    for batch in split_into_batches(list(numbers_by_hash)):
        for mac, person_id in visible_numbers.filter(mac__in=batch).order_by("person").values_list("mac", "person"):
            people_by_number[numbers_by_hash[mac]].append(person_id)
    return dict(people_by_number)


def list_undecryptable_numbers() -> QuerySet[IdentityNumber]:
    """Return the identity number rows whose encryption key is neither the current nor a former one."""
    return IdentityNumber.objects.exclude(under_key__in=[key.name for key in encryption.list_encryption_keys()])


def list_numbers_under_old_keys() -> QuerySet[IdentityNumber]:
    """Return the identity number rows that still need a key from `MULIN_SECRET_KEY_FALLBACKS`."""
    current_name, *former_names = (key.name for key in encryption.list_encryption_keys())
    return IdentityNumber.objects.filter(under_key__in=[name for name in former_names if name != current_name])


def reencrypt_identity_numbers() -> int:
    """Re-encrypt a batch of identity numbers with the current key and return how many; run periodically."""
    if not list_numbers_under_old_keys().exists():
        return 0

    with transaction.atomic():
        rows = list(list_numbers_under_old_keys().select_for_update().order_by("pk")[:BATCH_SIZE])
        for row in rows:
            number = encryption.decrypt_identity_number(row)
            if number is None:
                row.under_key = ""  # damaged: shown as unreadable, and not tried again
            else:
                encryption.encrypt_identity_number(row, number)
        IdentityNumber.objects.bulk_update(rows, ["ciphertext", "mac", "under_key"], batch_size=200)
    return len(rows)
