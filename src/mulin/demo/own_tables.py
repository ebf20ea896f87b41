"""Three small tables from ready-made templates: a list of residents, the flats of a building, and free rows."""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.rounds import RoundTerms, create_rounds
from mulin.apps.rounds.actions.row_editing import add_row, update_row
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.queries.targets import TargetList, find_targets
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.paths import list_path_prefixes

PAYMENTS = ("已缴费", "未缴费", "已缴费", "承诺缴费", "已缴费", "已在别处参保", "未缴费", "已缴费")
PREMIUM = "400"
INSURED_COUNT = 10
OPINIONS = ("不同意", "还在考虑", "同意", "同意", "同意", "同意")  # from the ground floor upwards
# What the seal was used for, how many days ago, and on how many copies.
SEAL_USES = (("开具居住证明", 6, 1), ("报送高龄津贴名册", 3, 2), ("签订活动室借用协议", 0, 2))


def _start_table(slug: str, title: str, targets: TargetList, worker: Viewer, now: datetime) -> Round:
    template = TEMPLATES[slug]
    terms = RoundTerms(
        title=title,
        purpose=template.purpose,
        due_on=None if template.days is None else to_local_date(now) + timedelta(days=template.days),
        keep_months=template.keep_months,
        handler=worker.ref,
        questions=template.questions,
    )
    (round_,) = create_rounds(kind=Round.Kind.TABLE, terms=terms, targets=targets, by=worker, now=now)
    return round_


def _seed_insurance(community_path: str, worker: Viewer, now: datetime) -> None:
    adults = find_targets(Round.Target.PEOPLE, "age=18..79", [community_path], worker, now).targets
    targets = TargetList(Round.Target.PEOPLE, sorted(adults)[:INSURED_COUNT], communities=[community_path])
    round_ = _start_table("insurance", "城乡居民医保催缴", targets, worker, now - timedelta(hours=1))

    for stop, payment in zip(round_.stops.order_by("pk"), PAYMENTS, strict=False):
        answers = {"paid": AnswerInput(payment)}
        if payment == "已缴费":
            answers["amount"] = AnswerInput(PREMIUM)
        update_row(stop=stop, answers=answers, by=worker, now=now)


def _seed_lift(community_path: str, worker: Viewer, now: datetime) -> None:
    first_door = min(find_targets(Round.Target.DOORS, "", [community_path], worker, now).targets)
    *_outer_paths, building_path, _door_path = list_path_prefixes(first_door.path)
    targets = find_targets(Round.Target.DOORS, "", [building_path], worker, now)
    round_ = _start_table("lift", "加装电梯意见征询", targets, worker, now - timedelta(hours=1))

    for stop, opinion in zip(round_.stops.order_by("pk"), OPINIONS, strict=False):
        update_row(stop=stop, answers={"opinion": AnswerInput(opinion)}, by=worker, now=now)


def _seed_seal_log(community_path: str, worker: Viewer, now: datetime) -> None:
    targets = TargetList(Round.Target.FREE, [], communities=[community_path])
    round_ = _start_table("seal", "居委会用印登记", targets, worker, now - timedelta(hours=1))

    for reason, days_ago, copies in SEAL_USES:
        day = to_local_date(now) - timedelta(days=days_ago)
        values = {"day": day.isoformat(), "reason": reason, "copies": str(copies), "clerk": worker.name}
        answers = {key: AnswerInput(value) for key, value in values.items()}
        add_row(round_=round_, target=None, answers=answers, by=worker, now=now)


def seed_own_tables(community_path: str, worker: Viewer, now: datetime) -> None:
    """Start the three tables in a community and fill some of their rows."""
    _seed_insurance(community_path, worker, now)
    _seed_lift(community_path, worker, now)
    _seed_seal_log(community_path, worker, now)
