"""Recording survey answers from any channel.

A `door` is the channel through which an answer arrives.

An answer writes no register entry: it can be withdrawn and erased, and its timestamp in the register
would reveal who answered. The closing entry records how many answers came through each channel.
"""

from __future__ import annotations

import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime

from django.conf import settings
from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.surveys.actions.lifecycle import require_survey_state
from mulin.apps.surveys.models import CountingUnit, Invitation, Survey, SurveyAnswer, SurveyWords
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.rules import codes
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.models import Channel, VoiceKind
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.questions import TEXT, Values, is_question_asked
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal

STAFF_CHANNELS = (SurveyAnswer.Door.PAPER, SurveyAnswer.Door.COUNTER, SurveyAnswer.Door.PHONE)
RECORD_PERMISSION = "voice.record"
MOST_ADULTS = 20
_MAX_NAME_LENGTH = 120  # that of `SurveyAnswer.name`


@dataclass(frozen=True)
class FilledForm:
    """A completed questionnaire: choices and free text by question, and details of the respondent.

    `adults` is asked where people are counted: the household members of the surveyed ages, including the
    respondent. With `reply` the respondent wants a response, so the free text becomes a voice with a
    number and a receipt.
    """

    age: str
    values: Mapping[str, list[int]]
    words: Mapping[str, str] = field(default_factory=dict)
    name: str = ""
    adults: int = 1
    community: Place | None = None  # only where no code says it
    reply: bool = False


def _require_accepting_answers(survey: Survey, door: str, now: datetime) -> None:
    """Refuse answers outside a survey's period, except paper forms typed in before it is closed."""
    require_survey_state(survey, Survey.State.OPEN)
    today = to_local_date(now)
    if today < survey.opens_on:
        raise Refusal(_("问卷尚未开始，%(day)s起可以作答。") % {"day": format_short_date(survey.opens_on)})

    if today > survey.closes_on and door != SurveyAnswer.Door.PAPER:
        staff_message = _("调查已于%(day)s截止。如需补录截止前填写的纸质问卷，来源请选“纸质表”。") % {
            "day": format_short_date(survey.closes_on)
        }
        if door in STAFF_CHANNELS:
            raise Refusal(staff_message)
        raise Refusal(_("本问卷已结束，谢谢您。如有其他意见，可以通过“有事找社区”告诉我们。"))


def _clean_answers(survey: Survey, filled: FilledForm, *, needs_age: bool) -> tuple[Values, dict[str, str]]:
    """Validate a completed form and return only the answers to questions that were actually shown."""
    if (needs_age or filled.age) and filled.age not in rules.list_age_groups(survey.youngest, survey.oldest):
        raise Refusal(_("请选择作答人的年龄。"))
    if not 1 <= filled.adults <= MOST_ADULTS:
        raise Refusal(_("家庭人数请填 1 至 %(n)s。") % {"n": MOST_ADULTS})

    values: Values = {}
    words: dict[str, str] = {}
    for question in survey_queries.list_survey_questions(survey):
        if not is_question_asked(question, values):
            continue
        if question.kind == TEXT:
            text = rules.clean_free_text(filled.words.get(question.key, ""))
            if text:
                words[question.key] = text
        elif filled.values.get(question.key):
            values[question.key] = list(filled.values[question.key])

    if not values and not words:
        raise Refusal(_("请至少回答一道题。"))

    return values, words


def _lock_invitation(survey: Survey, code: str) -> Invitation:
    """Lock and return the invitation that a typed code belongs to."""
    # Codes are stored only as MACs; trying the fallback keys keeps printed codes valid after a rotation.
    secret_keys = (settings.SECRET_KEY, *map(str, settings.SECRET_KEY_FALLBACKS))
    macs = [codes.compute_code_mac(code, key) for key in secret_keys]
    invitation = None
    if code.strip():
        invitation = Invitation.objects.select_for_update().filter(code_mac__in=macs).first()

    if invitation is None:
        raise Refusal(_("问卷码不正确，请核对纸上的八位字符。如果看不清，可以打电话给我们。"))
    if invitation.survey_id != survey.pk:
        raise Refusal(_("这是另一份问卷的问卷码，请核对纸上的问卷名称。"))
    return invitation


def _require_community_for_open_answer(survey: Survey, filled: FilledForm) -> str:
    """Return the path of the community chosen for an answer without a code, if the survey takes such answers."""
    if not survey.open_door:
        raise Refusal(_("填写本问卷需要纸上的问卷码。如未收到，可以到窗口领取。"))

    path = filled.community.path if filled.community else ""
    if not path or not path.startswith(survey.place_path):
        raise Refusal(_("请选择您所在的社区。"))
    return path


def _require_community_for_uncoded_entry(survey: Survey, filled: FilledForm, by: Viewer) -> str:
    path = filled.community.path if filled.community else ""
    if not path.startswith(survey.place_path):
        raise Refusal(_("没有问卷码的答卷，请选择所属社区。"))
    if not by.can(RECORD_PERMISSION, path):
        raise Http404
    return path


def record_survey_answer(
    *,
    number: str,
    code: str,
    filled: FilledForm,
    door: str,
    by: Viewer,
    now: datetime,
    proxy: bool = False,
    instead: bool = False,
    person: Person | None = None,
    stack: uuid.UUID | None = None,
    key: str = "",
) -> SurveyAnswer | None:
    """Record a completed questionnaire for the survey with this `number`.

    `code` is printed on a household's invitation and counts once, whatever the channel. `proxy` says that somebody
    else answered on the respondent's behalf. A second answer under one code is refused, except in two cases, in which
    it replaces the first and that one stays as history:

    - The first was given by a proxy, and the second is the respondent's own.
    - A worker enters the second with `instead`, because the respondent asked for a change.

    A worker may enter a questionnaire without a code, which counts outside the sample.

    `stack` identifies the pile of paper forms that is being typed in. `key` is the form's token; a repeated token
    returns the first result.
    """
    is_entered_by_staff = door in STAFF_CHANNELS
    is_uncoded_entry = is_entered_by_staff and not code.strip()
    with transaction.atomic():
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        if earlier_uuid is not None:  # the token has been used; "" means that its first use stored no result
            return SurveyAnswer.objects.filter(uuid=earlier_uuid).first() if earlier_uuid else None

        public_surveys = Survey.objects.select_related("thread").filter(thread__number=number, thread__public=True)
        survey = next(iter(public_surveys), None)
        if survey is None or (is_entered_by_staff and not by.can_somewhere(RECORD_PERMISSION)):
            raise Http404

        _require_accepting_answers(survey, door, now)
        values, words = _clean_answers(survey, filled, needs_age=not is_uncoded_entry)

        invitation = None
        if door == SurveyAnswer.Door.OPEN:  # a volunteer who was not drawn, and so has no code
            path = _require_community_for_open_answer(survey, filled)
        elif is_uncoded_entry:
            path = _require_community_for_uncoded_entry(survey, filled, by)
        else:
            invitation = _lock_invitation(survey, code)
            path = invitation.place_path
            if is_entered_by_staff and not by.can(RECORD_PERMISSION, path):
                raise Http404
            _supersede_earlier_answer(invitation, proxy=proxy, instead=instead and is_entered_by_staff, now=now)

        answer = SurveyAnswer.objects.create(
            survey=survey,
            invitation=invitation,
            door=door,
            place_path=get_community_path(path),
            stratum=invitation.stratum if invitation else "",
            age=filled.age,
            adults=filled.adults if survey.counting == CountingUnit.PERSON else 1,
            values=canon.to_canonical_json(values),
            person=person if survey.named else None,
            name=filled.name.strip()[:_MAX_NAME_LENGTH] if survey.named else "",
            proxy=proxy,
            by=by.ref if is_entered_by_staff else "",
            stack=stack,
            at=now,
        )

        voice_number = ""
        if filled.reply and words:
            voice_number = _record_text_as_voice(survey, answer, words, by=by, now=now, key=key)
        SurveyWords.objects.bulk_create(
            SurveyWords(answer=answer, question=question_key, text=text, voice=voice_number)
            for question_key, text in words.items()
        )
        if invitation is not None:
            invitation.outcome = Invitation.Outcome.ANSWERED
            invitation.save(update_fields=["outcome"])

        idempotency.store_form_token_result(key, str(answer.uuid))

    return answer


def _record_text_as_voice(
    survey: Survey, answer: SurveyAnswer, words: Mapping[str, str], *, by: Viewer, now: datetime, key: str
) -> str:
    """Record free-text answers as a report (voice), anonymous but for its receipt unless the survey asks names."""
    is_entered_by_staff = bool(answer.by)
    recorder = by if is_entered_by_staff or survey.named else ANONYMOUS
    receipt = intake.record_voice(
        by=recorder,
        now=now,
        words="\n".join(words.values()),
        channel=Channel.SURVEY,
        place=Place.objects.get(path=answer.place_path),
        kind=VoiceKind.NEED,
        speaker=Speaker(person=answer.person, name="" if answer.person else answer.name),
        key=build_receipt_token(key),
    )
    return receipt.voice.thread.number


def build_receipt_token(key: str) -> str:
    """Derive, from a survey form's token, the receipt token for the report (voice) made of its free text."""
    return f"{key}-voice" if key else ""


class Answered(Refusal):
    """The refusal of a code that was already used; a worker may replace the answer on request."""


def _supersede_earlier_answer(invitation: Invitation, *, proxy: bool, instead: bool, now: datetime) -> None:
    """Mark an earlier answer as replaced if a proxy gave it or a change is requested; refuse other repeats."""
    earlier_answer = invitation.answers.filter(replaced_at__isnull=True).first()
    if earlier_answer is None:
        return

    own_answer_follows_proxy = earlier_answer.proxy and not proxy
    if not instead and not own_answer_follows_proxy:
        raise Answered(
            _("该问卷码已于%(day)s提交过答卷，谢谢您。每户限答一份，如需修改，请打电话或到窗口办理。")
            % {"day": format_short_date(to_local_date(earlier_answer.at))}
        )

    earlier_answer.replaced_at = now
    earlier_answer.save(update_fields=["replaced_at"])


def convert_comment_to_voice(
    *, pk: int, place: Place, speaker: Speaker, by: Viewer, now: datetime, key: str = ""
) -> Receipt:
    """Record a survey comment as a resident's report (voice), after a worker got the respondent's agreement."""
    with transaction.atomic():
        comment = SurveyWords.objects.select_for_update(of=("self",)).select_related("answer").filter(pk=pk).first()
        if (
            comment is None
            or not by.can(RECORD_PERMISSION, comment.answer.place_path)
            or not by.can(RECORD_PERMISSION, place.path)
        ):
            raise Http404

        if comment.voice:
            raise Refusal(_("该留言已登记为诉求：%(number)s。") % {"number": comment.voice})

        receipt = intake.record_voice(
            by=by,
            now=now,
            words=comment.text,
            channel=Channel.SURVEY,
            place=place,
            kind=VoiceKind.NEED,
            speaker=speaker,
            heard_at=comment.answer.at,
            key=key,
        )
        comment.voice = receipt.voice.thread.number
        comment.save(update_fields=["voice"])

    return receipt
