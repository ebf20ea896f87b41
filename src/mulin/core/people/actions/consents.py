"""Actions that record and withdraw consent. They write no register entry (personal data, erasable)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from django.db import transaction
from django.db.models import QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import end_of_day, to_act_moment, to_local_date
from mulin.core.events import ConsentWithdrawn, publish_event
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import Consent, Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.people.rules import consent
from mulin.core.people.rules.presence import require_present
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import FieldRefusal, Refusal

LONGEST_WORDING = 300
_LONGEST_SUBJECT = 40


def _require_self_or_editor(by: Viewer, person: Person) -> None:
    is_self = bool(by.person) and by.person == str(person.uuid)
    if is_self or by.ref == gate.SYSTEM.ref:
        return
    if not gate.has_permission(by, "people.edit", person):
        raise Http404


def find_later_withdrawal(person: Person, purpose: str, subject: str, given_at: datetime) -> Consent | None:
    """Return the row of the first withdrawal that ends a consent which is recorded after the event."""
    withdrawn = person.consents.filter(purpose=purpose, subject__in={"", subject}, withdrawn_at__gte=given_at)
    return withdrawn.exclude(withdrawn_on__lt=to_local_date(given_at)).order_by("withdrawn_at").first()


def record_consent(
    *,
    person: Person,
    purpose: str,
    wording: str,
    by: Viewer,
    now: datetime,
    subject: str = "",
    given_by: Person | None = None,
    on: date | None = None,
) -> Consent:
    """Record a person's consent with its wording, its time and who recorded it.

    `given_by` is the delegate who consented on the person's behalf. An identical consent that has not been
    withdrawn is returned unchanged. One that was given `on` an earlier day does not outlast a withdrawal since then.
    """
    _require_self_or_editor(by, person)
    clean_wording = collapse_whitespace(wording)
    clean_subject = collapse_whitespace(subject)
    if purpose not in Purpose.values:
        raise Refusal(_("授权内容无效，请重新选择。"))
    if not clean_wording or len(clean_wording) > LONGEST_WORDING:
        raise Refusal(_("请填写本人同意的内容，最多 300 个字。"))
    if len(clean_subject) > _LONGEST_SUBJECT:
        raise Refusal(_("请填写授权所涉事项的编号。"))

    with transaction.atomic():
        Person.objects.select_for_update(no_key=True).get(pk=person.pk)  # so that a consent is not recorded twice
        consent_facts = person.load_consent_facts()
        given_at = to_act_moment(on, now)
        day = to_local_date(given_at)
        if given_by is not None and not consent.may_act_as_delegate(consent_facts, str(given_by.uuid), purpose, day):
            raise Refusal(_("%(name)s 没有这项委托，不能代替本人同意。请先登记委托代办。") % {"name": given_by.name})
        if given_by is None and consent.may_be_under_14(consent_facts.birth_year, day, consent_facts.birth_date):
            raise Refusal(_("未满十四周岁须由监护人同意，请先将监护人登记为受托人。"))

        existing = Consent.objects.filter(
            person=person,
            purpose=purpose,
            subject=clean_subject,
            wording=clean_wording,
            given_by=given_by,
            withdrawn_at=None,
        ).first()
        if existing:
            return existing

        require_present(person, on=day, by=by)
        withdrawal = find_later_withdrawal(person, purpose, clean_subject, given_at) if given_at < now else None
        return Consent.objects.create(
            person=person,
            purpose=purpose,
            subject=clean_subject,
            wording=clean_wording,
            given_at=given_at,
            given_by=given_by,
            recorded_by=by.ref,
            recorded_at=now,
            withdrawn_at=withdrawal.withdrawn_at if withdrawal else None,
            withdrawn_on=withdrawal.withdrawn_on if withdrawal else None,
        )


def record_consents_in_bulk(
    *, people: Sequence[Person], purpose: str, wording: str, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Record the same signed consent form for several people at once.

    Refused if any of them is under 14: a guardian's consent is recorded one person at a time.
    """
    clean_wording = collapse_whitespace(wording)
    given_at = to_act_moment(on, now)
    if purpose not in Purpose.values:
        raise Refusal(_("授权内容无效，请重新选择。"))
    if not clean_wording or len(clean_wording) > LONGEST_WORDING:
        raise Refusal(_("请填写本人同意的内容，最多 300 个字。"))

    for person in people:
        _require_self_or_editor(by, person)
        if consent.may_be_under_14(person.birth_year, to_local_date(given_at), person.birth_date):
            raise Refusal(_("未满十四周岁须由监护人同意，请先将监护人登记为受托人。"))

    Consent.objects.bulk_create(
        Consent(
            person=person,
            purpose=purpose,
            wording=clean_wording,
            given_at=given_at,
            recorded_by=by.ref,
            recorded_at=now,
        )
        for person in people
    )


def _require_no_consent_since(consents: QuerySet[Consent], day: date) -> None:
    """Refuse a withdrawal's day that lies before a consent: only the person can say which of the two holds."""
    latest = consents.filter(given_at__gte=end_of_day(day)).order_by("given_at").last()
    if latest:
        why = _("该居民在%(day)s表示过同意。如此后已撤回，请填写不早于这一天的日期。")
        raise FieldRefusal(field="on", why=why % {"day": format_short_date(to_local_date(latest.given_at))})


def withdraw_consent(
    *, person: Person, purpose: str, by: Viewer, now: datetime, subject: str | None = None, on: date | None = None
) -> int:
    """Withdraw a person's consents to a purpose, or only those for one subject, and return how many.

    A withdrawal takes effect now, also if the person said so `on` an earlier day; only such a day can be refused.
    `ConsentWithdrawn` is published in the same transaction, also where the consent was given elsewhere (on a paper
    slip); such a consent counts as one. With 0, nothing has changed.
    """
    _require_self_or_editor(by, person)
    clean_subject = None if subject is None else collapse_whitespace(subject)
    withdrawn_subject = clean_subject or ""  # empty for the general consent
    earlier_day = on if on and on < to_local_date(now) else None

    with transaction.atomic():
        consents = Consent.objects.filter(person=person, purpose=purpose, withdrawn_at=None)
        if clean_subject is not None:
            consents = consents.filter(subject=clean_subject)
        if earlier_day:
            _require_no_consent_since(consents, earlier_day)

        has_recorded_consent = consents.filter(subject=withdrawn_subject).exists()
        count = consents.update(withdrawn_at=now, withdrawn_on=earlier_day)

        # Published even if no row changed: an app may hold a consent of its own for this purpose.
        has_ended_something = any(
            publish_event(ConsentWithdrawn(str(person.uuid), purpose, withdrawn_subject, by.ref, now, earlier_day))
        )

        # Unlike the other purposes, calls need no consent and stop only if a withdrawal is on record.
        refuses_calls = purpose == Purpose.CONTACT and not has_recorded_consent
        ends_unrecorded_consent = has_ended_something and not count
        narrows_general_consent = count and clean_subject and has_consented(person, purpose, now=now)
        if refuses_calls or ends_unrecorded_consent or narrows_general_consent:
            Consent.objects.create(
                person=person,
                purpose=purpose,
                subject=withdrawn_subject[:_LONGEST_SUBJECT],
                wording="",
                given_at=now,
                recorded_by=by.ref,
                withdrawn_at=now,
                withdrawn_on=earlier_day,
            )
            return max(count, 1)
    return count
