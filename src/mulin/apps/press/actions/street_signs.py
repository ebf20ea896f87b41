"""Planning, putting up, renewing and taking down street signs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from uuid import UUID

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.press.actions.branding_thread import branding_transaction
from mulin.apps.press.models import Sign, SignState
from mulin.apps.press.queries.street_signs import (
    SignPosition,
    compute_current_sign_arrows,
    compute_sign_arrows,
    require_map_for_signs,
)
from mulin.apps.press.rules.street_signs import HEADINGS, MAX_ARROWS, dump_sign_arrows
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.events import MapPictureMoved
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.picture_frames import PictureMove
from mulin.core.records import idempotency
from mulin.core.records.act_days import build_day_fact
from mulin.core.refusals import Refusal

MAP_EDIT_PERMISSION = "map.edit"


def plan_street_sign(
    *,
    place: Place,
    kind: str,
    name: str,
    spot: SignPosition,
    needs: Sequence[str],
    by: Viewer,
    now: datetime,
    key: str = "",
) -> Sign:
    """Create a planned street sign and compute its arrows and walking times."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place.path)
    title = " ".join(name.split())[:40]
    if not title:
        raise Refusal(_("请填写安装位置，如“北门口”。"))
    if spot.heading not in HEADINGS:
        raise Refusal(_("请选择观看方向。"))
    if not 0 < len(set(needs)) <= MAX_ARROWS:
        raise Refusal(_("请选择指向的设施，最多 %(n)s 项。") % {"n": MAX_ARROWS})

    walking_map = require_map_for_signs(place.path, now)
    arrows = compute_sign_arrows(walking_map, spot, needs)
    if not arrows:
        raise Refusal(_("所选设施均不在步行二十分钟范围内，请核对安装位置。"))

    with branding_transaction(place.path, by=by, now=now) as writer:
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return Sign.objects.get(uuid=earlier_uuid)

        sign = Sign.objects.create(
            place=place,
            place_path=place.path,
            kind=kind,
            name=title,
            needs=" ".join(dict.fromkeys(needs)),
            arrows=dump_sign_arrows(arrows),
            computed_at=now,
            network=walking_map.version,
            made_by=by.ref,
            **spot._asdict(),
        )
        writer.add_entry("sign_planned", sign=str(sign.uuid), name=title, kind=kind)
        idempotency.store_form_token_result(key, str(sign.uuid))

    return sign


def _lock_street_sign(uuid: UUID, by: Viewer) -> Sign:
    sign = Sign.objects.select_for_update(no_key=True).filter(uuid=uuid).first()
    if sign is None:
        raise Http404
    gate.require_permission(by, "change", sign)
    return sign


def require_sign_in_use(sign: Sign) -> None:
    """Refuse to put up a sign that has been taken down."""
    if sign.state == SignState.GONE:
        raise Refusal(_("该标牌已拆除。如需重新安装，请新增标牌。"))


def record_sign_installed(*, sign: Sign, by: Viewer, now: datetime, on: date | None = None) -> Sign:
    """Record that a street sign was installed today or `on` a day, with its arrows computed afresh.

    Also used when a new panel replaces the old one.
    """
    walking_map = require_map_for_signs(sign.place_path, now)
    with branding_transaction(sign.place_path, by=by, now=now) as writer:
        locked_sign = _lock_street_sign(sign.uuid, by)
        require_sign_in_use(locked_sign)

        arrows = compute_current_sign_arrows(walking_map, locked_sign)
        if not arrows:
            raise Refusal(_("标牌指向的设施均已无法步行到达，建议拆除。"))

        is_renewal = locked_sign.state == SignState.STANDING
        locked_sign.state = SignState.STANDING
        locked_sign.installed_on = on or to_local_date(now)
        locked_sign.arrows = dump_sign_arrows(arrows)
        locked_sign.computed_at = now
        locked_sign.network = walking_map.version
        locked_sign.save()
        verb = "sign_renewed" if is_renewal else "sign_put_up"
        writer.add_entry(
            verb, sign=str(locked_sign.uuid), name=locked_sign.name, kind=locked_sign.kind, **build_day_fact(on, now)
        )

    return locked_sign


def record_sign_removed(*, sign: Sign, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Record that a street sign was taken down; a second call does nothing."""
    with branding_transaction(sign.place_path, by=by, now=now) as writer:
        locked_sign = _lock_street_sign(sign.uuid, by)
        if locked_sign.state != SignState.GONE:
            locked_sign.state = SignState.GONE
            locked_sign.save(update_fields=["state"])
            writer.add_entry(
                "sign_taken_down",
                sign=str(locked_sign.uuid),
                name=locked_sign.name,
                kind=locked_sign.kind,
                **build_day_fact(on, now),
            )


def on_map_picture_moved(event: MapPictureMoved) -> None:
    """Keep a community's signs at their spots and facing the same way on its picture, when that moves or turns."""
    move = PictureMove.from_event(event)
    heading_change = 45 * round(move.clockwise_degrees / 45)  # a sign faces one of eight directions
    for sign in Sign.objects.all():
        point = (sign.lon_e7, sign.lat_e7)
        if sign.place_path.startswith(event.place_paths) and move.carries(point):
            sign.lon_e7, sign.lat_e7 = move.move_point(point)
            sign.heading = (sign.heading + heading_change) % 360
            sign.save(update_fields=["lon_e7", "lat_e7", "heading"])
