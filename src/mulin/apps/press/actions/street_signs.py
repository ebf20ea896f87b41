"""Planning, putting up, renewing and taking down street signs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.press.actions.branding_thread import branding_transaction
from mulin.apps.press.models import Sign, SignState
from mulin.apps.press.queries.street_signs import SignPosition, compute_current_sign_arrows, compute_sign_arrows
from mulin.apps.press.rules.street_signs import HEADINGS, MAX_ARROWS, dump_sign_arrows
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.walking_network import WalkingMap, load_walking_map
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal

MAP_EDIT_PERMISSION = "map.edit"


def _require_walking_network(now: datetime) -> WalkingMap:
    known = load_walking_map(now)
    if known is None:
        raise Refusal(_("还没有路网，算不出要走几分钟。"))
    return known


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
        raise Refusal(_("请写牌子立在哪里，比如“北门口”。"))
    if spot.heading not in HEADINGS:
        raise Refusal(_("请选看牌子的人朝哪边看。"))
    if not 0 < len(set(needs)) <= MAX_ARROWS:
        raise Refusal(_("请选牌子上写什么，最多 %(n)s 样。") % {"n": MAX_ARROWS})
    known = _require_walking_network(now)
    found = compute_sign_arrows(known, spot, needs)
    if not found:
        raise Refusal(_("从这里走二十分钟，选的地方一处也到不了。请看看地点对不对。"))
    with branding_transaction(place.path, by=by, now=now) as acts:
        if (earlier := idempotency.claim_form_token(key, now=now)) is not None:
            return Sign.objects.get(uuid=earlier)
        row = Sign.objects.create(
            place=place,
            place_path=place.path,
            kind=kind,
            name=title,
            needs=" ".join(dict.fromkeys(needs)),
            arrows=dump_sign_arrows(found),
            computed_at=now,
            network=known.version,
            made_by=by.ref,
            **spot._asdict(),
        )
        acts.add_entry("sign_planned", sign=str(row.uuid), name=title, kind=kind)
        idempotency.store_form_token_result(key, str(row.uuid))
    return row


def _lock_street_sign(uuid: UUID, by: Viewer) -> Sign:
    row = Sign.objects.select_for_update(no_key=True).filter(uuid=uuid).first()
    if row is None:
        raise Http404
    gate.require_permission(by, "change", row)
    return row


def record_sign_installed(*, sign: Sign, by: Viewer, now: datetime) -> Sign:
    """Record that a street sign was installed today, with its arrows computed afresh.

    Also used when a new panel replaces the old one.
    """
    known = _require_walking_network(now)
    with branding_transaction(sign.place_path, by=by, now=now) as acts:
        row = _lock_street_sign(sign.uuid, by)
        if row.state == SignState.GONE:
            raise Refusal(_("这块牌子已经拆了，要立就新做一块。"))
        found = compute_current_sign_arrows(known, row)
        if not found:
            raise Refusal(_("牌子上的地方现在一处也走不到，拆掉它吧。"))
        again = row.state == SignState.STANDING
        row.state = SignState.STANDING
        row.installed_on = to_local_date(now)
        row.arrows = dump_sign_arrows(found)
        row.computed_at = now
        row.network = known.version
        row.save()
        acts.add_entry("sign_renewed" if again else "sign_put_up", sign=str(row.uuid), name=row.name, kind=row.kind)
    return row


def record_sign_removed(*, sign: Sign, by: Viewer, now: datetime) -> None:
    """Record that a street sign was taken down; a second call does nothing."""
    with branding_transaction(sign.place_path, by=by, now=now) as acts:
        row = _lock_street_sign(sign.uuid, by)
        if row.state != SignState.GONE:
            row.state = SignState.GONE
            row.save(update_fields=["state"])
            acts.add_entry("sign_taken_down", sign=str(row.uuid), name=row.name, kind=row.kind)
