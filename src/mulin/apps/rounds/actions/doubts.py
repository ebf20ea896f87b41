"""Sending words that may touch a forbidden topic to a second person, who passes or deletes them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from datetime import datetime
from uuid import UUID

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.locks import lock_table
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Doubt, Round, Stop
from mulin.apps.rounds.rules.typed_texts import omit_doubtful_words
from mulin.core.access.second_person import require_second_person
from mulin.core.gate import Viewer
from mulin.core.people.rules.forbidden_topics import find_topic_sign
from mulin.core.refusals import require


def flag_doubtful_wording(round_: Round, author: str, now: datetime) -> None:
    """Ask for a review of the title, purpose, columns and options that are doubtful now, and of no earlier ones."""
    texts = [round_.title, round_.purpose]
    texts += [text for question in round_.questions if not question.fact for text in question.texts]
    doubtful_texts = [text for text in dict.fromkeys(texts) if find_topic_sign(text)]

    doubts = Doubt.objects.filter(round=round_, answer=None, stop=None)
    doubts.exclude(wording__in=doubtful_texts).delete()
    for text in doubtful_texts:
        doubts.get_or_create(round=round_, wording=text, defaults={"made_at": now, "made_by": author})


def _has_doubtful_value(round_: Round, answer: Answer) -> bool:
    """Return whether an answer's own words are doubtful; an option is reviewed with its column, once for all rows."""
    if not find_topic_sign(answer.value):
        return False
    return not any(answer.value in question.options for question in round_.questions)


def flag_doubtful_answers(round_: Round, answers: Iterable[Answer], author: str, now: datetime) -> list[str]:
    """Ask for a review of those new answers that are doubtful, and return what their author should be told."""
    doubts = [
        Doubt(round=round_, answer=answer, made_at=now, made_by=author)
        for answer in answers
        if _has_doubtful_value(round_, answer) or (answer.note and find_topic_sign(answer.note))
    ]
    return _create_doubts(doubts)


def flag_doubtful_lines(round_: Round, stops: Iterable[Stop], author: str, now: datetime) -> list[str]:
    """Ask for a review of the new rows whose typed name or door is doubtful, and return what their author is told."""
    doubts = [
        Doubt(round=round_, stop=stop, made_at=now, made_by=author)
        for stop in stops
        if stop.is_unmatched and (find_topic_sign(stop.typed_name) or find_topic_sign(stop.typed_door))
    ]
    return _create_doubts(doubts)


def _create_doubts(doubts: Collection[Doubt]) -> list[str]:
    Doubt.objects.bulk_create(doubts)
    return [_("所填内容可能涉及不得登记的信息，将由另一位同事复核。")] if doubts else []


def settle_doubts(
    *,
    round_: Round,
    passed: Collection[UUID],
    refused: Collection[UUID],
    by: Viewer,
    now: datetime,
    names: Mapping[UUID, str] | None = None,
) -> None:
    """Pass some doubts, and delete the doubtful words of refused ones. A wording is changed in its own form.

    `names` has, by doubt, the part of an unmatched line that the reviewer says is its name.
    """
    with transaction.atomic():
        locked_round = lock_table(round_, by)
        doubts = locked_round.doubts.filter(uuid__in=[*passed, *refused], passed_by="")
        require_second_person(
            by,
            ROUND_PERMISSION,
            locked_round.place_path,
            is_barred=lambda viewer: doubts.filter(made_by=viewer.ref).exists(),
            why=_("本人填写的内容须由另一位同事复核。"),
        )

        doubts.filter(uuid__in=passed).update(passed_by=by.ref)

        names_by_stop = {doubt.stop_id: names.get(doubt.uuid) for doubt in doubts.all()} if names else {}
        for stop in Stop.objects.filter(pk__in=doubts.values("stop")).order_by("pk").select_for_update():
            name = names_by_stop.get(stop.pk) or stop.typed_name
            require(name in stop.typed_name, _("姓名须是原文的一部分。"))
            stop.typed_name = omit_doubtful_words(name)
            stop.typed_door = omit_doubtful_words(stop.typed_door)
            stop.save(update_fields=["typed_name", "typed_door"])
        doubts.exclude(stop=None).delete()

        answers = list(Answer.objects.filter(pk__in=doubts.values("answer")).select_related("attempt"))
        doubts.filter(answer__in=answers).delete()
        for answer in answers:
            _delete_doubtful_words(locked_round, answer)
        refresh_stops({answer.attempt.stop_id for answer in answers}, now)


def _delete_doubtful_words(round_: Round, answer: Answer) -> None:
    if _has_doubtful_value(round_, answer):
        answer.delete()
    else:  # the option stays, as it may be a call for help
        answer.note = ""
        answer.save(update_fields=["note"])
