"""Writing, copying, publishing and importing working methods (工作法).

A method's `home` is empty if it was written in this installation; for an imported one it names where it belongs.
"""

from __future__ import annotations

from dataclasses import asdict, replace
from datetime import datetime
from typing import Any

from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.press.actions.articles import PUBLISH, WRITE
from mulin.apps.press.models import Method
from mulin.apps.press.rules import working_method_file
from mulin.apps.press.rules import working_methods as rules
from mulin.apps.press.rules.working_method_file import ExportedMethod
from mulin.apps.press.rules.working_methods import DRAFT, SHOWN, MethodCard
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Changed, require

THREAD = "method"


def _open_working_method_thread(writer: RegisterWriter, method: Method, verb: str, payload: dict[str, Any]) -> Method:
    """Open a new working method's thread, save the method and write its first register entry."""
    method.place_path = method.place.path
    method.state = rules.compute_next_working_method_state("", verb)  # a new method has no state yet
    method.thread = writer.open_thread(
        kind=THREAD,
        place_code=method.place.code,
        place_path=method.place.path,
        state=method.state,
        year=to_local_date(writer.now).year,
        title=method.card.title,
        public=method.state == SHOWN,
    )
    method.save()
    writer.add_entry(method.thread, verb, payload)
    return method


def _apply_working_method_transition(
    writer: RegisterWriter, method: Method, verb: str, payload: dict[str, Any]
) -> None:
    """Write a register entry for a working method and update the state of the method and its thread."""
    method.state = rules.compute_next_working_method_state(method.state, verb)
    writer.add_entry(method.thread, verb, payload)
    method.save()
    writer.update_thread(method.thread, state=method.state, title=method.card.title, public=method.state == SHOWN)


def _build_working_method_revision_payload(method: Method) -> dict[str, Any]:
    return {"content": method.digest, "revision": method.revision}


def _get_working_method_by_number(number: str) -> Method:
    return Method.objects.select_related("thread", "place").get(thread__number=number)


def create_working_method(*, card: MethodCard, place: Place, by: Viewer, now: datetime, key: str = "") -> Method:
    """Create a working method (a write-up of a good practice) as a draft that the public cannot see yet."""
    require_permission_at(by, WRITE, place.path)
    rules.require_valid_working_method(card)

    with write_to_register(by=by, now=now) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return _get_working_method_by_number(earlier_number)

        method = Method(place=place, content=canon.to_canonical_json(card.to_dict()))
        _open_working_method_thread(writer, method, "method_written", {})
        idempotency.store_form_token_result(key, method.thread.number)

    return method


def copy_working_method(*, number: str, place: Place, by: Viewer, now: datetime) -> Method:
    """Copy a working method to a place for adaptation, without its results; a second call returns the first copy."""
    require_permission_at(by, WRITE, place.path)
    original = gate.get_visible_or_404(
        Method.objects.select_related("thread", "place"), by, "list", thread__number=number
    )
    is_from_elsewhere = original.home or original.place_id != place.pk
    require(is_from_elsewhere, _("该工作法属于本单位，无需借鉴。"))

    with write_to_register(by=by, now=now) as writer:
        # Lock the original's thread, so that two simultaneous requests cannot both create a copy.
        writer.lock_thread(number)
        earlier_copy = original.copies.select_related("thread", "place").filter(place=place, home="").first()
        if earlier_copy is not None:
            return earlier_copy

        content = canon.to_canonical_json(replace(original.card, result="", why="").to_dict())
        method = Method(place=place, came_from=original, content=content, copied=original.content)
        return _open_working_method_thread(writer, method, "method_copied", {"from": number})


def lock_working_method(number: str, by: Viewer, verb: str) -> Method:
    """Lock and return a working method, raising 404 unless the viewer has the permission."""
    uuid = Method.objects.filter(thread__number=number).values_list("uuid", flat=True).first()
    method = lock_row(Method, "thread", "place", uuid=uuid) if uuid else None
    if method is None:
        raise Http404
    gate.require_permission(by, verb, method)
    return method


def require_own_working_method(method: Method) -> None:
    """Refuse to edit a working method that was imported from another installation."""
    require(not method.home, _("这是其他单位的工作法，不能修改。可先借鉴，再按本地情况调整。"))


def update_working_method(*, number: str, card: MethodCard, based_on: int, by: Viewer, now: datetime) -> Method:
    """Save a working method's description; if it is public, record the new revision in the register.

    Raises
    ------
    Changed
        Somebody else edited it after the form was opened; `based_on` is the revision the form showed.
    """
    with write_to_register(by=by, now=now) as writer:
        method = lock_working_method(number, by, WRITE)
        require_own_working_method(method)
        rules.require_valid_working_method(card, may_lack_result=method.is_on_trial)
        content = canon.to_canonical_json(card.to_dict())
        if content == method.content:
            return method
        if method.revision != based_on:
            raise Changed(_("该工作法已被他人修改。您填写的内容已保留，请对照最新内容后重新保存。"))

        method.content = content
        method.revision = method.revision + 1
        if method.state == SHOWN:
            gate.require_permission(by, PUBLISH, method)
            _apply_working_method_transition(
                writer, method, "method_shown", _build_working_method_revision_payload(method)
            )
        else:
            method.save()
            writer.update_thread(method.thread, title=card.title)

    return method


def publish_working_method(*, number: str, by: Viewer, now: datetime) -> Method:
    """Make a working method public for anybody to read and copy; a second call does nothing."""
    with write_to_register(by=by, now=now) as writer:
        method = lock_working_method(number, by, PUBLISH)
        if method.state != SHOWN:
            require(method.card.result, _("请先填写本地取得的成效，再公开。"))
            _apply_working_method_transition(
                writer, method, "method_shown", _build_working_method_revision_payload(method)
            )
    return method


def withdraw_working_method(*, number: str, by: Viewer, now: datetime) -> Method:
    """Withdraw a published working method; its copies remain and still name their source."""
    with write_to_register(by=by, now=now) as writer:
        method = lock_working_method(number, by, PUBLISH)
        require(method.state != DRAFT, _("该工作法尚未公开，无需撤回。"))
        if method.state == SHOWN:
            _apply_working_method_transition(writer, method, "method_withdrawn", {})
    return method


def import_working_method_file(*, data: bytes, place: Place, by: Viewer, now: datetime) -> Method:
    """Import a working method and its ancestors from another installation's file, all or nothing."""
    require_permission_at(by, PUBLISH, place.path)
    exported_methods = working_method_file.parse_working_method_file(data)

    with write_to_register(by=by, now=now) as writer:
        stored_methods = {str(method.uuid): method for method in _lock_existing_working_methods(exported_methods)}
        newest = exported_methods[0]
        stored_newest = stored_methods.get(newest.uuid)
        if stored_newest is not None:
            is_update_of_imported = stored_newest.home and stored_newest.revision < newest.revision
            require(is_update_of_imported, _("该工作法已存在：%(number)s。") % {"number": stored_newest.thread.number})

        last_stored = None
        # Oldest ancestor first, so that each card can point to the one it was copied from.
        for exported in reversed(exported_methods):
            stored = stored_methods.get(exported.uuid)
            last_stored = _store_imported_working_method(writer, exported, stored, ancestor=last_stored, place=place)

    assert last_stored is not None  # noqa: S101  a file holds at least one card
    return last_stored


def _lock_existing_working_methods(exported_methods: list[ExportedMethod]) -> list[Method]:
    methods = Method.objects.select_for_update(of=("self",)).filter(
        uuid__in=[exported.uuid for exported in exported_methods]
    )
    return list(methods.select_related("thread", "place").order_by("pk"))


def _store_imported_working_method(
    writer: RegisterWriter, exported: ExportedMethod, stored: Method | None, ancestor: Method | None, place: Place
) -> Method:
    """Store an imported working method if it is new or a later revision; never overwrite a local one."""
    if stored is not None:
        is_local = not stored.home
        if is_local or stored.revision >= exported.revision:
            return stored

    method = stored or Method(uuid=exported.uuid, place=place, came_from=ancestor)
    method.content = canon.to_canonical_json(exported.card.to_dict())
    method.revision = exported.revision
    method.home = exported.home
    # `copied` is the source card as it was when it was copied; `brought` holds the figures that came with the method.
    method.copied = canon.to_canonical_json(exported.copied.to_dict()) if exported.copied else ""
    method.brought = canon.to_canonical_json([asdict(figure) for figure in exported.figures])

    payload = _build_working_method_revision_payload(method) | {"home": exported.home}
    if stored is None:
        return _open_working_method_thread(writer, method, "method_brought", payload)

    _apply_working_method_transition(writer, method, "method_brought", payload)
    return method
