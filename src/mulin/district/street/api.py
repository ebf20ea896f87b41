"""The API endpoints that a sub-district opens to its district's key."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from functools import partial
from typing import Any

from django.utils.translation import gettext_lazy

from mulin.apps.press.queries import working_methods
from mulin.apps.reports.queries.overview import TREND_MONTHS, Period
from mulin.apps.voice.queries.public_data import format_local_timestamp
from mulin.apps.voice.rules import month as months
from mulin.core.access.models import ApiKey
from mulin.core.dates import to_local_date
from mulin.core.records.models import Day, Entry
from mulin.core.refusals import Refusal
from mulin.district import api_schemas
from mulin.district.entry_text import get_top_place
from mulin.district.models import Offer
from mulin.district.street import counting, offers
from mulin.district.validation import InvalidAnswerError, conform_to_schema
from mulin.operations.upkeep.system_status import collect_system_status
from mulin.portal.api.endpoints import ApiResult, BadQuestion, Parameter, api_endpoint

MAX_CARDS = 200
district_endpoint = partial(api_endpoint, scope=ApiKey.Scope.DISTRICT)


def _parse_month_parameter(params: Mapping[str, Any], name: str, now: datetime) -> months.Month:
    """Parse a month query parameter, defaulting to the current month."""
    text = params.get(name, f"{to_local_date(now):%Y-%m}")
    return months.Month(months.parse_month(text[: len("YYYY-MM")]))


def _find_entry_hash(seq: int) -> str | None:
    return Entry.objects.filter(seq=seq).values_list("hash", flat=True).first()


@district_endpoint(
    f"{api_schemas.ROOT}/status",
    name="district_status",
    summary=gettext_lazy("街道名称、版本，以及最近的备份和校验情况。"),
    schema=api_schemas.STATUS,
)
def serve_street_status(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return the sub-district's identity, version and last backup, restore drill and verification."""
    subdistrict = get_top_place()
    system_status = collect_system_status(now)

    backup = None
    if last_backup := system_status.backup:
        backup = {"at": format_local_timestamp(last_backup.at), "missing_files": last_backup.missing}

    drill = None
    if last_drill := system_status.drill:
        drill = {"at": format_local_timestamp(last_drill.at), "passed": last_drill.passed}

    verification = None
    if last_verification := system_status.verified:
        verification = {"at": format_local_timestamp(last_verification.at), "findings": last_verification.problem_count}

    return ApiResult(
        {
            "format": api_schemas.FORMAT,
            "made_at": format_local_timestamp(now),
            # A first entry always exists here, because issuing the API key wrote one.
            "identity": Entry.objects.order_by("seq").values_list("hash", flat=True).first(),
            "name": subdistrict.name,
            "name_en": subdistrict.name_en,
            "version": system_status.mulin,
            "backups_on": system_status.backups_on,
            "backup": backup,
            "drill": drill,
            "verification": verification,
        }
    )


@district_endpoint(
    f"{api_schemas.ROOT}/history",
    name="district_history",
    summary=gettext_lazy("每日校验码及台账的最后一条记录。"),
    schema=api_schemas.HISTORY,
    parameters=(
        Parameter("entry", "An entry whose hash is wanted as `entry_hash`.", {**api_schemas.COUNT, "default": 0}),
    ),
)
def serve_register_history(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return the register's latest hash and all daily check codes (about 16 KB a year), as any may change."""
    days = [
        {"day": day.isoformat(), "code": code} for day, code in Day.objects.order_by("date").values_list("date", "code")
    ]
    head = Entry.objects.order_by("-seq").values("seq", "hash").first()
    return ApiResult({"days": days, "head": head, "entry_hash": _find_entry_hash(params["entry"])})


@district_endpoint(
    f"{api_schemas.ROOT}/figures",
    name="district_figures",
    summary=gettext_lazy("按月、按类别统计的件数，含不公开事项，不含具体内容。"),
    schema=api_schemas.FIGURES,
    parameters=(
        Parameter("last", "The last month; by default the running one.", api_schemas.MONTH),
        Parameter(
            "months",
            "How many months, the last included.",
            {"type": "integer", "minimum": 1, "maximum": 24, "default": TREND_MONTHS},
        ),
    ),
)
def serve_matter_figures(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return matter counts by month and category, as numerators and denominators, however small."""
    last_month_starts_at = _parse_month_parameter(params, "last", now).start  # a datetime
    period = Period.ending_this_month(last_month_starts_at, params["months"])
    return ApiResult(counting.compute_monthly_matter_statistics(period, now))


@district_endpoint(
    f"{api_schemas.ROOT}/distances",
    name="district_distances",
    summary=gettext_lazy("“四个距离”的分子和分母；中位数另附各数值的频数。"),
    schema=api_schemas.DISTANCES,
    parameters=(
        Parameter("month", "The answer is of the last kept month that is not after this one.", api_schemas.MONTH),
    ),
)
def serve_resident_closeness_indicators(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return the indicators of closeness to residents for the whole sub-district, never for one community.

    Indicators are stored ("kept") once a month has ended. The answer is for the latest stored month up to `month`.
    """
    first_day_of_month = _parse_month_parameter(params, "month", now).first
    return ApiResult(counting.collect_resident_closeness_indicators(first_day_of_month, now))


def _serialize_working_method_card_offer(offer: Offer) -> dict[str, Any]:
    return {"card": str(offer.card), "revision": offer.revision, "state": offer.state}


@district_endpoint(
    f"{api_schemas.ROOT}/methods",
    name="district_methods",
    summary=gettext_lazy("本街道公开的工作法，以及区级推荐工作法的处理情况。"),
    schema=api_schemas.METHODS,
)
def serve_working_method_cards(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return the sub-district's public working-method cards and the state of each one the district offered."""
    # Only an imported method has a `home`.
    own_methods = working_methods.list_published_working_methods().filter(home="").order_by("-pk")[:MAX_CARDS]
    today = to_local_date(now)
    files = [working_methods.export_working_method_file(method, today).decode() for method in own_methods]
    offer_states = [_serialize_working_method_card_offer(offer) for offer in Offer.objects.defer("file").order_by("pk")]
    return ApiResult({"files": files, "offers": offer_states})


@district_endpoint(
    f"{api_schemas.ROOT}/offers",
    name="district_offers",
    summary=gettext_lazy("向街道推荐工作法，街道导入后才会公开。"),
    schema=api_schemas.OFFER,
    body=api_schemas.SENT_CARD,
)
def receive_offered_working_method_card(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Receive a working-method card offered by the district; the same revision again changes nothing."""
    try:
        file = conform_to_schema(params["body"], api_schemas.SENT_CARD)["file"]
        offer = offers.store_working_method_card_offer(file=file, now=now)
        return ApiResult(_serialize_working_method_card_offer(offer))
    except InvalidAnswerError as error:
        raise BadQuestion(str(gettext_lazy("%(name)s 格式不正确。") % {"name": "file"})) from error
    except Refusal as refusal:
        raise BadQuestion(str(refusal)) from refusal
