"""Offering, withdrawing and requesting skills."""

from __future__ import annotations

import re
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import override

from mulin.apps.timebank.actions import helping, notices
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, require_still_resident
from mulin.apps.timebank.models import Help, Skill
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications import private_notices
from mulin.core.parsing import normalize_input
from mulin.core.people.models import Person
from mulin.core.people.queries import needs_guardian_consent
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.refusals import require

MAX_SKILLS = 5
_TELEPHONE = re.compile(r"(\d[ -]?){7}")  # seven digits in a row, as in "6512 3456"


def publish_skill(
    *, person: Person, called: str, service: str, words: str, agreed: bool, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Publish a resident's skill; `agreed` is the consent, given directly or to the worker who read it out.

    `called` is the name under which the resident appears, and `words` describes the skill.
    """
    if str(person.uuid) != by.person:
        require_permission_at(by, MANAGE_HOURS_PERMISSION, person.place_path)

    require_still_resident(person)
    require_not_departed(person)  # only neighbours' skills are shown
    require(agreed, _("须经本人同意才能发布。"))
    require(not needs_guardian_consent(person, now=now), _("未满十四周岁的居民不能公开发布。"))
    require(
        not _TELEPHONE.search(normalize_input(f"{called}，{words}")),
        _("此内容公开可见，请不要填写电话。有人需要时，社区会联系安排。"),
    )

    with transaction.atomic():
        if idempotency.claim_form_token(key, now=now) is not None:
            return

        require(Skill.objects.filter(person=person).count() < MAX_SKILLS, _("每人最多发布五项技能。"))
        Skill.objects.create(
            person=person,
            agreed_at=now,
            recorded_by=by.ref,
            called=collapse_whitespace(called),
            service=service,
            words=collapse_whitespace(words),
        )


def withdraw_skill(*, skill: Skill, by: Viewer) -> None:
    """Remove a published skill; help that was already requested continues."""
    gate.require_permission(by, "withdraw", skill)
    skill.delete()


def _notify_skill_wanted(helper: Person, help_request: Help, by: Viewer, now: datetime) -> None:
    with override("zh-hans"):
        service = help_request.get_service_display()
        text = _("有邻居想请您帮忙（%(what)s），社区会和您约时间。") % {"what": service}
    note = private_notices.PersonalNote(helper, notices.build_notice_reference(help_request), text)
    private_notices.queue_personal_notes([note], by=by, now=now)


def request_skill(*, skill: Skill, person: Person, words: str, by: Viewer, now: datetime, key: str = "") -> Help:
    """Request help from the neighbour who offers a skill; the requester's workers arrange it."""
    require(skill.person_id != person.pk, _("志愿者和服务对象是同一个人，不能计入时长。"))
    with transaction.atomic():
        if str(person.uuid) != by.person:
            require_permission_at(by, MANAGE_HOURS_PERMISSION, person.place_path)

        open_requests = Help.objects.filter(
            state=Help.State.ASKED, served=person, helper=skill.person, service=skill.service
        )
        if earlier_request := open_requests.first():
            return earlier_request

        request_words = words or skill.words
        help_request = helping.request_or_offer_help(
            person=person, service=skill.service, words=request_words, is_offer=False, by=by, now=now, key=key
        )
        # A form sent twice gets its earlier request back, which may have moved on since.
        if help_request.helper_id is None and help_request.state == Help.State.ASKED:
            help_request.helper = skill.person
            help_request.save(update_fields=["helper"])
            _notify_skill_wanted(skill.person, help_request, by, now)

    return help_request


def volunteer_for_service(*, person: Person, service: str, path: str, by: Viewer, now: datetime) -> Help:
    """Answer a call for help with an offer, which goes to the workers of the community at `path`."""
    if str(person.uuid) != by.person:
        require_permission_at(by, MANAGE_HOURS_PERMISSION, person.place_path)

    with transaction.atomic():
        offers = Help.objects.filter(state=Help.State.OFFERED, helper=person, service=service)
        if earlier_offer := offers.filter(place_path__startswith=path).first():
            return earlier_offer

        offer = helping.request_or_offer_help(person=person, service=service, words="", is_offer=True, by=by, now=now)
        # An offer is filed where the helper lives; one for another community is moved there.
        if not offer.place_path.startswith(path):
            offer.place_path = path
            offer.save(update_fields=["place_path"])

    return offer
