"""Household contacts (干群零距离): appointing them, and recording residents' requests to be contacted.

A contact is either appointed here and stored, or is the current worker of the resident's grid (网格, a part of a
community). `queries.contacts.list_grid_workers_as_contacts` builds the latter as unsaved `Contact` objects.
"""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.care.actions import portraits
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.contact_notices import reconcile_contact_notice
from mulin.apps.care.models import Ask, Contact
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.people.models import Person
from mulin.core.people.named_people import require_named_people_present
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require


def appoint_contact(
    *,
    place: Place,
    role: str,
    name: str,
    phone: str,
    by: Viewer,
    now: datetime,
    hours: str = "",
    photo: bytes = b"",
    agreed: bool = False,
) -> Contact:
    """Appoint the contact for every household of a place, replacing the previous one in that role."""
    require_permission_at(by, CARE_PERMISSION, place.path)
    require(role in Contact.Role.values and name.strip() and phone.strip(), _("请填写姓名和电话，方便居民联系。"))

    today = to_local_date(now)
    require_named_people_present(name, place_path=place.path, on=today, by=by)

    with transaction.atomic():
        # Lock the place, so that two simultaneous appointments cannot both stay current.
        Place.objects.select_for_update(no_key=True).get(pk=place.pk)
        for previous_contact in Contact.objects.filter(place=place, role=role, ends_on=None).select_related("photo"):
            end_contact_appointment(contact=previous_contact, by=by, now=now)

        contact = Contact.objects.create(
            place=place,
            place_path=place.path,
            role=role,
            name=name.strip(),
            phone=phone.strip(),
            hours=hours.strip(),
            starts_on=today,
            set_by=by.ref,
        )
        if photo:
            portraits.set_portrait(row=contact, photo=photo, agreed=agreed, by=by, now=now)

    return contact


def delete_contact_photo(*, contact: Contact, by: Viewer, now: datetime) -> None:
    """Delete a contact's photo and its file when the contact no longer wants it shown."""
    require_permission_at(by, CARE_PERMISSION, contact.place_path)
    portraits.delete_portrait(row=contact, by=by, now=now)


def end_contact_appointment(*, contact: Contact, by: Viewer, now: datetime) -> None:
    """End a contact's appointment for a place and delete the photo."""
    require_permission_at(by, CARE_PERMISSION, contact.place_path)
    with transaction.atomic():
        delete_contact_photo(contact=contact, by=by, now=now)
        Contact.objects.filter(pk=contact.pk, ends_on=None).update(ends_on=to_local_date(now))


def _save_grid_worker_as_contact(worker: Contact) -> Contact:
    """Store a grid worker as a contact row, so that a contact request can point to it.

    The grid itself says who its current worker is. The row is therefore stored as already ended, so that it is not
    listed as an appointed contact.
    """
    # On a grid worker's contact, `set_by` is "grid:<uuid>" instead of the user who appointed it. It identifies the
    # grid and with it the place, so one row is reused for each grid and worker.
    identity = {"set_by": worker.set_by, "name": worker.name, "phone": worker.phone, "role": worker.role}
    stored_contact = Contact.objects.filter(**identity).order_by("pk").first()
    if stored_contact:
        return stored_contact

    return Contact.objects.create(
        **identity,
        place=worker.place,
        place_path=worker.place_path,
        starts_on=worker.starts_on,
        ends_on=worker.starts_on,
    )


def create_contact_request(*, contact: Contact, person: Person, by: Viewer, now: datetime) -> Ask:
    """Record a resident's request to be contacted; repeating an open request changes nothing."""
    if by.person != str(person.uuid):
        require_permission_at(by, CARE_PERMISSION, person.place_path)

    require_not_departed(person)
    is_responsible = contact.ends_on is None and person.place_path.startswith(contact.place_path)
    require(is_responsible, _("这位联系人已不再负责您的住址，请查看现在的联系人。"))

    is_grid_worker = contact.pk is None
    if is_grid_worker:
        contact = _save_grid_worker_as_contact(contact)
    with transaction.atomic():
        contact_request, is_new = Ask.objects.get_or_create(
            contact=contact, person=person, answered_at=None, defaults={"asked_at": now}
        )
        if is_new:
            reconcile_contact_notice(contact_request.pk, actor=by.ref, now=now)
    return contact_request


def require_answer_time(asked: Ask, at: datetime, now: datetime) -> None:
    """Refuse a call back in the future, or before the minute in which it was asked for."""
    message = _("回电时间须在 %(first)s 至现在之间。") % {"first": format_full_moment(asked.asked_at)}
    require(asked.asked_at.replace(second=0, microsecond=0) <= at <= now, message)


def mark_contact_request_answered(*, asked: Ask, by: Viewer, now: datetime, at: datetime | None = None) -> None:
    """Record that somebody got in touch with the resident who asked for contact, now or `at` an earlier time."""
    gate.require_permission(by, CARE_PERMISSION, asked)
    if at:
        require_answer_time(asked, at, now)

    Ask.objects.filter(pk=asked.pk, answered_at=None).update(
        answered_at=at or now, answer_recorded_at=now if at else None, answered_by=by.ref
    )
    reconcile_contact_notice(asked.pk, actor=by.ref, now=now)
