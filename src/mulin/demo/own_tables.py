"""Four small tables: residents of whom the unpaid are handed out, and plain ones of flats and of free rows."""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.hand_outs import HandOutTerms, hand_out_rows
from mulin.apps.rounds.actions.row_editing import add_row, update_row
from mulin.apps.rounds.actions.tables import TableTerms, create_tables
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.targets import TargetList, find_targets
from mulin.apps.rounds.rules.column_types import DATE, MONEY
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.paths import list_path_prefixes
from mulin.core.questions import ONE, TEXT

PAYMENTS = ("已缴费", "未缴费", "已缴费", "承诺缴费", "已缴费", "已在别处参保", "未缴费", "已缴费")
SETTLED_PAYMENTS = ("已缴费", "已在别处参保")
CHASING_TIME = timedelta(days=30)
PREMIUM = "400"
INSURED_COUNT = 10
OPINIONS = ("不同意", "还在考虑", "同意", "同意", "同意", "同意")  # from the ground floor upwards
# What the seal was used for, how many days ago, and on how many copies.
SEAL_USES = (("开具居住证明", 6, 1), ("报送高龄津贴名册", 3, 2), ("签订活动室借用协议", 0, 2))
BOOK_COLUMNS = (
    Column("day", DATE, "日期"),
    Column("project", ONE, "项目", options=("办公经费", "为民服务", "文体活动")),
    Column("summary", TEXT, "摘要"),
    Column("income", MONEY, "收入", has_total=True),
    Column("spending", MONEY, "支出", has_total=True),
    Column("balance", MONEY, "余额", formula="{^}+{income}-{spending}", has_total=True),
)
# How many days ago, and then the typed columns after the date.
BOOK_ENTRIES = (
    (40, "办公经费", "街道拨付办公经费", "3000", ""),
    (40, "为民服务", "街道拨付为民服务资金", "20000", ""),
    (33, "办公经费", "打印纸和硒鼓", "", "1186"),
    (21, "为民服务", "楼道扶手维修", "", "2350"),
    (12, "文体活动", "街道拨付活动经费", "5000", ""),
    (2, "文体活动", "红纸和墨汁", "", "428.50"),
)


def _start_table(slug: str, title: str, targets: TargetList, worker: Viewer, now: datetime) -> Table:
    template = TEMPLATES[slug]
    terms = TableTerms(
        title=title, purpose=template.purpose, keep_months=template.keep_months, columns=template.columns
    )
    (table,) = create_tables(kind=Table.Kind.TABLE, terms=terms, targets=targets, by=worker, now=now)
    return table


def _seed_insurance(community_path: str, worker: Viewer, now: datetime) -> None:
    adults = find_targets(Table.Target.PEOPLE, "age=18..79", [community_path], worker, now).targets
    targets = TargetList(Table.Target.PEOPLE, sorted(adults)[:INSURED_COUNT], communities=[community_path])
    table = _start_table("insurance", "城乡居民医保催缴", targets, worker, now - timedelta(hours=1))

    for row, payment in zip(table.rows.order_by("pk"), PAYMENTS, strict=False):
        answers = {"paid": AnswerInput(payment)}
        if payment == "已缴费":
            answers["amount"] = AnswerInput(PREMIUM)
        update_row(row=row, answers=answers, by=worker, now=now - timedelta(minutes=30))

    unpaid_ids = list(table.rows.exclude(cells__value__in=SETTLED_PAYMENTS).values_list("pk", flat=True))
    if unpaid_ids:
        calls = HandOutTerms(Table.Way.CALL, to_local_date(now) + CHASING_TIME, worker.ref)
        hand_out_rows(table=table, row_ids=unpaid_ids, terms=calls, by=worker, now=now)


def _seed_lift(community_path: str, worker: Viewer, now: datetime) -> None:
    first_door = min(find_targets(Table.Target.DOORS, "", [community_path], worker, now).targets)
    *_outer_paths, building_path, _door_path = list_path_prefixes(first_door.path)
    targets = find_targets(Table.Target.DOORS, "", [building_path], worker, now)
    table = _start_table("lift", "加装电梯意见征询", targets, worker, now - timedelta(hours=1))

    for row, opinion in zip(table.rows.order_by("pk"), OPINIONS, strict=False):
        update_row(row=row, answers={"opinion": AnswerInput(opinion)}, by=worker, now=now)


def _seed_seal_log(community_path: str, worker: Viewer, now: datetime) -> None:
    targets = TargetList(Table.Target.FREE, [], communities=[community_path])
    table = _start_table("seal", "居委会用印登记", targets, worker, now - timedelta(hours=1))

    for reason, days_ago, copies in SEAL_USES:
        day = to_local_date(now) - timedelta(days=days_ago)
        values = {"day": day.isoformat(), "reason": reason, "copies": str(copies), "clerk": worker.name}
        answers = {key: AnswerInput(value) for key, value in values.items()}
        add_row(table=table, target=None, answers=answers, by=worker, now=now)


def _seed_account_book(community_path: str, worker: Viewer, now: datetime) -> None:
    targets = TargetList(Table.Target.FREE, [], communities=[community_path])
    terms = TableTerms(title="社区经费收支", purpose="记录社区经费", keep_months=60, columns=BOOK_COLUMNS)
    (table,) = create_tables(kind=Table.Kind.TABLE, terms=terms, targets=targets, by=worker, now=now)

    typed_keys = [column.key for column in BOOK_COLUMNS if not column.formula]
    for days_ago, *texts in BOOK_ENTRIES:
        day = to_local_date(now) - timedelta(days=days_ago)
        values = zip(typed_keys, [day.isoformat(), *texts], strict=True)
        answers = {key: AnswerInput(value) for key, value in values if value}
        add_row(table=table, target=None, answers=answers, by=worker, now=now)


def seed_own_tables(community_path: str, worker: Viewer, now: datetime) -> None:
    """Start the four tables in a community and fill some of their rows."""
    _seed_insurance(community_path, worker, now)
    _seed_lift(community_path, worker, now)
    _seed_seal_log(community_path, worker, now)
    _seed_account_book(community_path, worker, now)
