"""Settlements of hours between communities: drawn up and posted by the office, and signed by each community."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from django.db import transaction
from django.db.models import QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, post_ledger_commands
from mulin.apps.timebank.models import Account, Clearing, Signature
from mulin.apps.timebank.queries import community_balances
from mulin.apps.timebank.rules.participants import get_actor_ledger_id, is_viewer_among_participants, strip_ref_prefix
from mulin.core.access.models import Login
from mulin.core.access.second_person import describe_second_person
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.queries import find_subdistrict
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import Command, Settings

# The ledger's own accounts are numbered 1 to 4. The communities' accounts are numbered from 11 up.
PARTNER_ACCOUNTS_ABOVE = 10


def may_manage_whole_time_bank(viewer: Viewer) -> bool:
    """Return whether the viewer manages the time bank of the whole sub-district."""
    place = find_subdistrict()
    return place is not None and viewer.can(MANAGE_HOURS_PERMISSION, place.path)


def list_places_viewer_signs_for(viewer: Viewer) -> set[str]:
    """Return the paths of the places at which the viewer was directly granted the management of hours.

    Callers compare these with a community's exact path, not by prefix. So a grant at the sub-district does not let the
    viewer sign for the communities within it.
    """
    return {grant.path for grant in viewer.grants if grant.verb == MANAGE_HOURS_PERMISSION}


def _require_time_bank_manager(by: Viewer) -> None:
    if not may_manage_whole_time_bank(by):
        raise Http404


def require_no_open_settlement(settlements: QuerySet[Clearing]) -> None:
    """Refuse a second settlement while one is not agreed."""
    require(settlements.filter(agreed_at=None).first() is None, _("还有一张结算单待核对，请先处理。"))


def create_settlement(*, by: Viewer, now: datetime) -> Clearing:
    """Draw up a settlement of the current balances between communities; nothing is posted yet."""
    _require_time_bank_manager(by)
    with transaction.atomic():
        require_no_open_settlement(Clearing.objects.select_for_update())

        minutes_by_path = {
            balance.path: balance.open for balance in community_balances.compute_community_balances() if balance.open
        }
        require(minutes_by_path, _("各社区之间暂无待结算的时长。"))
        settlement = Clearing.objects.create(
            lines=canon.to_canonical_json(minutes_by_path), drawn_by=get_actor_ledger_id(by), drawn_at=now
        )
        Signature.objects.bulk_create(
            Signature(clearing=settlement, place=place) for place in Place.objects.filter(path__in=minutes_by_path)
        )

    return settlement


def is_barred_from_signing(line: Signature, lines: list[Signature], viewer: Viewer) -> bool:
    """Return whether the viewer works elsewhere, drew the settlement up or signed another of its lines."""
    if line.place.path not in list_places_viewer_signs_for(viewer):
        return True

    other_signers = {other_line.signed_by for other_line in lines if other_line != line}
    return is_viewer_among_participants(viewer, {line.clearing.drawn_by, *other_signers})


def describe_signer(line: Signature, lines: list[Signature]) -> str:
    """Return a sentence that names who can sign a community's line."""
    is_barred = partial(is_barred_from_signing, line, lines)
    return describe_second_person(MANAGE_HOURS_PERMISSION, line.place.path, is_barred, hands_over=False)


def describe_poster(lines: list[Signature]) -> str:
    """Return a sentence that names who can post a signed settlement, which only the office does."""
    signers = {line.signed_by for line in lines}
    return describe_second_person("office.see", "", lambda viewer: is_viewer_among_participants(viewer, signers))


def require_settlement_open(settlement: Clearing) -> None:
    """Refuse a signature or an objection once a settlement is posted."""
    require(settlement.agreed_at is None, _("已结清并入账。"))


def sign_settlement(*, row: Clearing, path: str, by: Viewer, now: datetime, objection: str = "") -> Signature:
    """Sign a community's own line of a settlement, or record its `objection` instead."""
    with transaction.atomic():
        row = Clearing.objects.select_for_update().get(pk=row.pk)
        signature: Signature | None = None
        if path in list_places_viewer_signs_for(by):
            signature = row.signatures.filter(place__path=path).first()
        if signature is None:
            raise Http404

        require_settlement_open(row)
        signatures = list(row.signatures.all())
        if is_barred_from_signing(signature, signatures, by):
            is_drafter = is_viewer_among_participants(by, {row.drawn_by})
            why = (
                _("该结算单由您生成，请交由其他同事核对。")
                if is_drafter
                else _("您已代表另一社区签字，本社区须由其他同事签字。")
            )
            raise Refusal(f"{why} {describe_signer(signature, signatures)}")

        signature.objection = collapse_whitespace(objection)[:200]
        signature.signed_by = get_actor_ledger_id(by)
        signature.signer = Login.objects.filter(uuid=strip_ref_prefix(by.ref)).first()
        signature.signed_at = None if signature.objection else now
        signature.save()

    return signature


def _build_settlement_commands(settlement: Clearing, signer: str, approver: str, now: datetime) -> list[Command]:
    """Build a transfer for each community of a settlement, after opening its account if it has none.

    A community's account is of the kind `partner`; its balance is what has been settled with the community so far.
    Its `minutes` are positive if its residents gave other communities more help than they received, and negative if
    less. Each transfer goes through ISSUE, the system account from which new hours come. The minutes of all
    communities add up to zero, so ISSUE ends where it began.
    """
    commands: list[Command] = []
    accounts_by_owner = dict(Account.objects.filter(kind="partner").values_list("owner", "id"))
    minutes_by_path = community_balances.parse_settlement_lines(settlement)
    timestamp = ledger_store.to_ledger_timestamp(now)
    build_command = partial(Command, at=timestamp, made_by=signer, approved_by=approver)

    for index, (path, minutes) in enumerate(sorted(minutes_by_path.items())):
        owner = f"place:{path}"
        if owner not in accounts_by_owner:
            new_account = max([PARTNER_ACCOUNTS_ABOVE, *accounts_by_owner.values()]) + 1
            accounts_by_owner[owner] = new_account
            account_settings = Settings(kind="partner", owner=owner, floor=None)  # no floor: it may go below zero
            opening = build_command(key=f"open-{new_account}", kind="open", src=new_account, settings=account_settings)
            commands.append(opening)

        account = accounts_by_owner[owner]
        is_creditor = minutes > 0
        source, target = (ledger_store.ISSUE, account) if is_creditor else (account, ledger_store.ISSUE)
        commands.append(
            build_command(key=f"{settlement.uuid}:{index}", kind="clear", src=source, dst=target, minutes=abs(minutes))
        )

    return commands


def require_settlement_postable(signatures: list[Signature], by: Viewer) -> None:
    """Refuse a settlement that lacks a signature, and anybody who signed it."""
    unsigned_places = _("、").join(signature.place.title for signature in signatures if signature.signed_at is None)
    require(not unsigned_places, _("%(names)s尚未签字，不能结清。") % {"names": unsigned_places})
    signers = {signature.signed_by for signature in signatures}
    if is_viewer_among_participants(by, signers):
        why = _("您已代表社区签字，请交由其他同事结清。")
        raise Refusal(f"{why} {describe_poster(signatures)}")


def post_settlement_to_ledger(*, row: Clearing, by: Viewer, now: datetime) -> Clearing:
    """Post a settlement that every community has signed, as one linked posting over their accounts."""
    _require_time_bank_manager(by)
    with transaction.atomic():
        row = Clearing.objects.select_for_update().get(pk=row.pk)
        if row.agreed_at is not None:
            return row

        signatures = list(row.signatures.select_related("place").order_by("place__path"))
        require_settlement_postable(signatures, by)

        # The communities have checked the figures, so the ledger's two people are a signer and whoever posts.
        signer = signatures[0].signed_by if signatures else row.drawn_by
        commands = _build_settlement_commands(row, signer, get_actor_ledger_id(by), now)
        post_ledger_commands(commands, now=now)
        row.agreed_by = get_actor_ledger_id(by)
        row.agreed_at = now
        row.save(update_fields=["agreed_by", "agreed_at"])

    return row


def require_settlement_discardable(settlement: Clearing) -> None:
    """Refuse to discard a settlement that has been posted."""
    require(settlement.agreed_at is None, _("该结算单已结清，不能作废。"))


def discard_settlement(*, row: Clearing, by: Viewer, now: datetime) -> None:
    """Delete a settlement that has not been posted, as when its figures are wrong or out of date."""
    _require_time_bank_manager(by)
    with transaction.atomic():
        row = Clearing.objects.select_for_update().get(pk=row.pk)
        require_settlement_discardable(row)
        row.delete()
