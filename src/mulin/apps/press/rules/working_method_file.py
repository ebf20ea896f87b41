"""The exchange file for a working method (工作法) and its ancestors, validated before anything is stored."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import date
from itertools import pairwise
from typing import Any
from uuid import UUID

from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.press.rules.working_methods import (
    MAX_FIGURES,
    MethodCard,
    list_working_method_errors,
    parse_working_method_card,
)
from mulin.core.refusals import Refusal, require

FORMAT = "mulin.method"
VERSION = 1
MAX_FILE_BYTES = 512 * 1024
MAX_CARDS = 20  # in one file
MAX_NAME_LENGTH = 120
MAX_REPORTED_ERRORS = 6  # faults that are named at once
_MAX_REVISION = 2**15 - 1  # what `Method.revision`, a small integer, can hold
_TEXTS = ("title", "problem", "people", "cost", "result", "why")


@dataclass(frozen=True)
class ExportedFigure:
    """The value that a statistic had when its working method was exported."""

    key: str
    name: str
    value: str
    day: str


@dataclass(frozen=True)
class ExportedMethod:
    """A working method in an exchange file; `uuid` is global and `came_from` is its original's UUID."""

    uuid: str
    revision: int
    came_from: str
    home: str
    card: MethodCard
    copied: MethodCard | None = None
    figures: tuple[ExportedFigure, ...] = ()

    def to_dict(self) -> dict[str, Any]:
        """Return the working method as the dictionary written to the exchange file."""
        return {
            "uuid": self.uuid,
            "revision": self.revision,
            "came_from": self.came_from,
            "home": self.home,
            "card": self.card.to_dict(),
            "copied": self.copied.to_dict() if self.copied else None,
            "figures": [asdict(figure) for figure in self.figures],
        }


def dump_working_method_file(cards: Sequence[ExportedMethod], *, exported_on: date) -> bytes:
    """Serialise a working method, then its ancestors, as readable JSON with a check code."""
    body = {
        "format": FORMAT,
        "version": VERSION,
        "made": exported_on.isoformat(),
        "cards": [card.to_dict() for card in cards],
    }
    document = body | {"code": canon.compute_check_code(canon.to_canonical_json(body))}
    return (json.dumps(document, ensure_ascii=False, indent=1) + "\n").encode()


def parse_working_method_file(data: bytes) -> list[ExportedMethod]:
    """Validate an exchange file and return its working methods, the exported one first."""
    document = _load_json_verifying_check_code(data)
    errors = list(_list_import_file_errors(document["cards"]))
    if errors:
        sentences = [_("文件无效，未导入任何内容。"), *errors[:MAX_REPORTED_ERRORS]]
        if len(errors) > MAX_REPORTED_ERRORS:
            sentences.append(_("另有 %(n)s 处错误。") % {"n": len(errors) - MAX_REPORTED_ERRORS})
        raise Refusal(" ".join(sentences).strip())

    return [_parse_exported_working_method(stored) for stored in document["cards"]]


def _load_json_verifying_check_code(data: bytes) -> dict[str, Any]:
    require(len(data) <= MAX_FILE_BYTES, _("文件过大，不是有效的工作法文件。"))
    try:
        document = json.loads(data.decode("utf-8-sig"))
    except (ValueError, RecursionError) as error:
        raise Refusal(_("这不是工作法文件，请选择从工作法页面导出的文件。")) from error

    require(
        isinstance(document, dict) and document.get("format") == FORMAT and isinstance(document.get("version"), int),
        _("这不是工作法文件，请选择从工作法页面导出的文件。"),
    )
    require(document["version"] <= VERSION, _("该文件由更高版本的睦邻生成，请先升级再导入。"))

    code = document.pop("code", "")
    try:
        code_matches = canon.compute_check_code(canon.to_canonical_json(document)) == code
    except canon.NotCanonical, RecursionError:
        code_matches = False

    require(code_matches, _("文件已损坏或被修改，请对方重新发送。"))
    require(
        isinstance(document.get("cards"), list) and 1 <= len(document["cards"]) <= MAX_CARDS, _("文件中没有工作法。")
    )
    return dict(document)


def _list_import_file_errors(methods: Sequence[Any]) -> Iterator[str]:
    """Yield the errors in an imported file's working methods, each with the method's position in the file."""
    for number, method in enumerate(methods, 1):
        errors = list(_list_imported_working_method_errors(method))
        yield from (_("第 %(n)s 项：%(what)s") % {"n": number, "what": error} for error in errors)
        if errors and not _has_uuid_fields(method):
            return  # the checks below need every method's `uuid` and `came_from`

    uuids = [method["uuid"] for method in methods]
    if len(set(uuids)) < len(uuids):
        yield _("同一工作法重复出现。")

    # Each method must be a copy of the next, and the last an original.
    is_chain = all(method["came_from"] == original["uuid"] for method, original in pairwise(methods))
    if not is_chain or methods[-1]["came_from"]:
        yield _("借鉴来源不一致。")


def _has_uuid_fields(method: Any) -> bool:
    return isinstance(method, dict) and isinstance(method.get("uuid"), str) and isinstance(method.get("came_from"), str)


def _list_imported_working_method_errors(method: Any) -> Iterator[str]:
    if not _has_uuid_fields(method) or not _is_uuid(method["uuid"]):
        yield _("缺少编号。")
        return

    revision = method.get("revision")
    home = method.get("home")
    if isinstance(revision, bool) or not isinstance(revision, int) or not 1 <= revision <= _MAX_REVISION:
        yield _("缺少版本号。")
    if not isinstance(home, str) or not 0 < len(home) <= MAX_NAME_LENGTH:
        yield _("缺少所属单位。")

    cards = [method.get("card")]
    if method.get("copied") is not None:
        cards.append(method["copied"])

    for card in cards:
        if _is_working_method_card(card):
            yield from list_working_method_errors(parse_working_method_card(card))
        else:
            yield _("部分字段缺失。")

    if not _is_valid_statistics_list(method.get("figures")):
        yield _("数据格式有误。")


def _is_uuid(text: str) -> bool:
    try:
        return str(UUID(text)) == text
    except ValueError:
        return False


def _is_working_method_card(card: Any) -> bool:
    return (
        isinstance(card, Mapping)
        and all(isinstance(card.get(name), str) for name in _TEXTS)
        and all(_is_string_list(card.get(name)) for name in ("steps", "figures"))
    )


def _is_string_list(texts: Any) -> bool:
    return isinstance(texts, list) and all(isinstance(text, str) for text in texts)


def _is_valid_statistics_list(figures: Any) -> bool:
    return isinstance(figures, list) and len(figures) <= MAX_FIGURES and all(map(_is_valid_statistic, figures))


def _is_valid_statistic(figure: Any) -> bool:
    return (
        isinstance(figure, dict)
        and set(figure) == {"key", "name", "value", "day"}
        and _is_string_list(list(figure.values()))
        and all(len(text) <= MAX_NAME_LENGTH for text in figure.values())
        and _is_iso_date(figure["day"])
    )


def _is_iso_date(text: str) -> bool:
    try:
        return date.fromisoformat(text).isoformat() == text
    except ValueError:
        return False


def _parse_exported_working_method(stored: Mapping[str, Any]) -> ExportedMethod:
    return ExportedMethod(
        uuid=stored["uuid"],
        revision=stored["revision"],
        came_from=stored["came_from"],
        home=stored["home"],
        card=parse_working_method_card(stored["card"]),
        copied=parse_working_method_card(stored["copied"]) if stored.get("copied") else None,
        figures=tuple(ExportedFigure(**figure) for figure in stored["figures"]),
    )
