"""Choosing whom a survey asks: announcing and drawing the sample, extra codes, and visit outcomes."""

from __future__ import annotations

import secrets
from collections.abc import Mapping, Sequence
from datetime import date, datetime

from django.conf import settings
from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.surveys.actions.lifecycle import compute_text_sha256, lock_survey, require_survey_state
from mulin.apps.surveys.models import Invitation, Survey
from mulin.apps.surveys.queries import sampling_frame
from mulin.apps.surveys.rules import codes
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.models import Place
from mulin.core.records.models import Day
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require
from mulin.engines import sample

MAX_SAMPLE_SIZE = 20_000
MIN_YEARLY_SAMPLE = 300  # households, or all there are
_MAX_SEED_LENGTH = 120  # of `Survey.seed`


def require_sample_undrawn(survey: Survey) -> None:
    """Refuse to sample a survey that has ended, or has its sample."""
    require_survey_state(survey, Survey.State.DRAFT, Survey.State.OPEN)
    if survey.frame_counts:  # empty until the sample is drawn
        raise Refusal(_("已完成抽样，名单不能更换。"))


def require_method_announceable(survey: Survey) -> None:
    """Refuse a sampling method once the sample is drawn, and a second one for the yearly survey."""
    require_sample_undrawn(survey)
    # Whoever knows the day's code can see whom a seed draws, and could try another.
    require(not (survey.yearly and survey.seed), _("一年一问的抽样办法只能公布一次，不能更换口令重抽。"))


def announce_sampling_method(*, number: str, seed: str, total: int, fixed: bool, by: Viewer, now: datetime) -> Survey:
    """Record before the draw how a sample will be drawn: the seed, the stratum sizes and the list's hash.

    With `fixed` every stratum gets an equal part of `total`; otherwise a part in proportion to its households.
    """
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        require_method_announceable(survey)

        frame = sampling_frame.build_sampling_frame(survey.place_path)
        if not seed.strip() or not 1 <= total <= MAX_SAMPLE_SIZE:
            raise Refusal(_("请填写抽样口令和样本量。"))
        if not frame:
            raise Refusal(_("该范围内尚未登记住户，无法抽样。"))

        household_counts = {stratum: len(households) for stratum, households in frame.items()}
        if survey.yearly:
            minimum_size = min(MIN_YEARLY_SAMPLE, sum(household_counts.values()))
            require(total >= minimum_size, _("一年一问的样本量至少为 %(n)s 户。") % {"n": minimum_size})

        sizes = sample.equal(household_counts, total) if fixed else sample.proportional(household_counts, total)
        survey.seed = seed.strip()[:_MAX_SEED_LENGTH]
        survey.seed_on = to_local_date(now)
        survey.sizes = canon.to_canonical_json(sizes)
        survey.frame_last = sampling_frame.get_last_household_id()  # the draw leaves out later households
        survey.save(update_fields=["seed", "seed_on", "sizes", "frame_last"])

        payload = {
            "seed": survey.seed,
            "sizes": sizes,
            "households": sum(household_counts.values()),
            "list": _hash_sampling_frame(frame),
        }
        writer.add_entry(survey.thread, "survey_announced", payload)

    return survey


def _hash_sampling_frame(frame: dict[str, list[str]]) -> str:
    return compute_text_sha256(
        canon.to_canonical_json({stratum: sorted(households) for stratum, households in frame.items()})
    )


def require_sample_drawable(survey: Survey) -> date:
    """Return the day on which the sampling method was announced; refuse before that, and after the draw."""
    require_sample_undrawn(survey)
    if not survey.seed or survey.seed_on is None:
        raise Refusal(_("请先公布抽样办法，次日再抽样。"))
    return survey.seed_on


def draw_survey_sample(*, number: str, by: Viewer, now: datetime) -> int:
    """Draw the announced sample of households and return its size.

    The seed is combined with the register's check code for the day of the announcement, which nobody knew
    then. Households registered after the announcement are not on the list.
    """
    with write_to_register(by=by, now=now) as writer:
        survey = lock_survey(number, by)
        announced_on = require_sample_drawable(survey)

        sealed_day = Day.objects.filter(date=announced_on).first()
        frame = sampling_frame.build_sampling_frame(survey.place_path, last=survey.frame_last)
        sizes = sampling_frame.get_stratum_sample_sizes(survey)
        # Asking every household leaves nothing to chance, so it need not wait for the day's code.
        asks_everybody = sum(sizes.values()) >= sum(len(households) for households in frame.values())
        if sealed_day is None and not asks_everybody:
            raise Refusal(_("%(day)s的校验码今晚封存，明天即可抽样。") % {"day": format_short_date(announced_on)})

        day_code = sealed_day.code if sealed_day else ""
        drawn_by_stratum = sample.draw(frame, sizes, f"{survey.seed}\n{day_code}")
        invitations = _build_invitations(survey, drawn_by_stratum)
        Invitation.objects.bulk_create(invitations, batch_size=500)

        # `survey.frame` stores only each stratum's number of households, as JSON. `survey.frame_counts` parses it.
        household_counts = {stratum: len(households) for stratum, households in frame.items()}
        survey.frame = canon.to_canonical_json(household_counts)
        survey.save(update_fields=["frame"])
        payload = {
            "code": day_code,
            "day": str(survey.seed_on),
            "drawn": len(invitations),
            "list": _hash_sampling_frame(frame),
        }
        writer.add_entry(survey.thread, "survey_drawn", payload)

    return len(invitations)


def _build_invitations(survey: Survey, drawn_by_stratum: Mapping[str, Sequence[str]]) -> list[Invitation]:
    """Build an unsaved invitation for each drawn household, numbered within its stratum in the order of the draw."""
    drawn_uuids = [uuid for stratum_uuids in drawn_by_stratum.values() for uuid in stratum_uuids]
    households_by_uuid = sampling_frame.get_households_by_uuid(drawn_uuids)

    invitations = []
    for stratum, stratum_uuids in sorted(drawn_by_stratum.items()):
        for order, household_uuid in enumerate(stratum_uuids, 1):
            household_id, place_path = households_by_uuid[household_uuid]
            invitation = Invitation(
                survey=survey,
                household_id=household_id,
                place_path=place_path,
                stratum=stratum,
                order=order,
                **_generate_invitation_salt_and_mac(),
            )
            invitations.append(invitation)
    return invitations


def invite_all_households(*, number: str, by: Viewer, now: datetime) -> int:
    """Invite every household to a survey and return how many; no random draw is needed."""
    with write_to_register(by=by, now=now):
        survey = lock_survey(number, by)
        # At least one, so that a place without households is refused for that and not for the sample size.
        total = max(1, sampling_frame.count_eligible_households(survey))
        announce_sampling_method(number=number, seed="每户都问", total=total, fixed=False, by=by, now=now)
        return draw_survey_sample(number=number, by=by, now=now)


def _generate_invitation_salt_and_mac() -> dict[str, str]:
    salt = secrets.token_hex(16)
    code = codes.derive_invitation_code(salt, settings.SECRET_KEY)
    return {"salt": salt, "code_mac": codes.compute_code_mac(code, settings.SECRET_KEY)}


def issue_walk_in_survey_code(*, number: str, place: Place, by: Viewer) -> tuple[Invitation, str]:
    """Issue a survey code to somebody at the counter; such answers are counted apart from the sample."""
    with transaction.atomic():
        survey = Survey.objects.filter(thread__number=number).first()
        if survey is None or not place.path.startswith(survey.place_path) or not by.can("voice.record", place.path):
            raise Http404
        require_survey_state(survey, Survey.State.OPEN)
        invitation = Invitation.objects.create(
            survey=survey, place_path=place.path, **_generate_invitation_salt_and_mac()
        )
    return invitation, codes.derive_invitation_code(invitation.salt, settings.SECRET_KEY)


def record_visit_outcome(*, pk: int, outcome: str, by: Viewer, now: datetime) -> Invitation:
    """Record the outcome of a visit to a sampled household; an existing answer is never overwritten."""
    with transaction.atomic():
        invitation = Invitation.objects.select_for_update().filter(pk=pk, survey__state=Survey.State.OPEN).first()
        if (
            invitation is None
            or not by.can("voice.record", invitation.place_path)
            or outcome not in Invitation.Outcome.values
        ):
            raise Http404
        if Invitation.Outcome.ANSWERED in {invitation.outcome, outcome}:
            raise Refusal(_("收到答卷后会自动记为已回收，不能手动登记或更改。"))

        invitation.outcome = outcome
        invitation.visited_at = now
        invitation.visited_by = by.ref
        invitation.visits += 1
        invitation.save(update_fields=["outcome", "visited_at", "visited_by", "visits"])

    return invitation
