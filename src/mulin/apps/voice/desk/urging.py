"""Urging and watching on a matter's working page: the fields of each `Act`, and their forms."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, datetime, timedelta
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions import urging
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.fields import DayField, TokenForm
from mulin.core.gate import Viewer

Form = Callable[[Matter, QueryDict | None, Any], forms.Form]
Run = Callable[[Matter, dict[str, Any], Viewer, datetime], object]


def _in_days(n: int) -> Callable[[], date]:
    return lambda: timezone.localdate() + timedelta(days=n)


class UrgeForm(TokenForm):
    """What the holder is to do, and by when she is to answer."""

    text = forms.CharField(label=_("催什么（公开）"), max_length=300)
    due = DayField(label=_("哪天前回话"), planned=True, initial=_in_days(2), help_text=_("办理的时限不变。"))


class WatchForm(TokenForm):
    """What the office asks for, and when it looks again."""

    text = forms.CharField(label=_("街道的要求（公开）"), max_length=300)
    due = DayField(
        label=_("街道哪天再看"),
        planned=True,
        initial=_in_days(7),
        help_text=_("还由原来的单位办；了结以后，督办自己结束。"),
    )


class EndForm(TokenForm):
    """Why the office stops watching."""

    text = forms.CharField(label=_("为什么（公开）"), max_length=300)


def _does(kind: type[forms.Form], action: Callable[..., Matter]) -> tuple[Form, Run]:
    return (
        lambda _matter, data, _files: kind(data),
        lambda matter, data, by, now: action(number=matter.thread.number, by=by, now=now, **data),
    )


def _watched(matter: Matter) -> bool:
    return bool(getattr(matter, "watched", False))


def _may_be_urged(matter: Matter) -> bool:
    return matter.phase in LIVE and matter.paused_until is None


ACTS: tuple[tuple[str, str | Promise, str, Callable[[Matter], bool], Form, Run], ...] = (
    ("urge", _("催办"), urging.STEER, _may_be_urged, *_does(UrgeForm, urging.urge)),
    (
        "watch",
        _("督办：街道盯到了结"),
        urging.STEER,
        lambda matter: matter.phase in LIVE and not _watched(matter),
        *_does(WatchForm, urging.watch),
    ),
    (
        "look",
        _("接着督办：定下次再看的日子"),
        urging.STEER,
        lambda matter: matter.phase in LIVE and _watched(matter),
        *_does(WatchForm, urging.watch),
    ),
    ("unwatch", _("结束督办"), urging.STEER, _watched, *_does(EndForm, urging.end_watch)),
)
