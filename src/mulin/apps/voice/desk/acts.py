"""Everything that can be done to a matter from its working page: what it is called, its form, and the one action."""

from __future__ import annotations

import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.functional import Promise as LazyText
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions import answering, categories, clocks, joining, matters
from mulin.apps.voice.actions.photos import sent
from mulin.apps.voice.desk import promises, urging
from mulin.apps.voice.desk.relaying import heard
from mulin.apps.voice.forms import (
    AskForm,
    EditForm,
    ExplainForm,
    HandOverForm,
    MergeForm,
    PauseForm,
    RecategoriseForm,
    ReportForm,
    SplitForm,
    TakeForm,
    UnlinkForm,
    WhyForm,
    WordsForm,
)
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import classes, routes
from mulin.apps.voice.queries.alike import alike
from mulin.apps.voice.queries.voices import splittable
from mulin.apps.voice.rules.accepting import HANDING
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.queries import units_for
from mulin.core.records.days import local_day
from mulin.core.records.numbering import parse

Data = dict[str, Any]
ANSWERING = frozenset({Phase.OPEN, Phase.ASKED, Phase.ACCEPTED, Phase.RETURNED, Phase.PROMISED, Phase.PLANNED})


@dataclass(frozen=True)
class Act:
    """One thing to do. `verb` says who may (see the gate), `when` in which phases it makes sense."""

    code: str
    label: str | LazyText
    verb: str
    when: Callable[[Matter], bool]
    form: Callable[[Matter, QueryDict | None, Any], forms.Form]
    run: Callable[[Matter, Data, Viewer, datetime], object]
    main: bool = False
    follows: str | LazyText = ""  # said above the button of a weighty one


def _plain(kind: Callable[..., forms.Form]) -> Callable[[Matter, QueryDict | None, Any], forms.Form]:
    return lambda matter, data, files: kind(data, files)


def _words(label: str | Promise, readers: str | Promise = "") -> Callable[[Matter, QueryDict | None, Any], forms.Form]:
    return lambda matter, data, files: WordsForm(data, files).asking(str(label), str(readers))


def _asking(matter: Matter, data: QueryDict | None, files: Any) -> forms.Form:  # noqa: ARG001
    units = units_for(matter.place_path)
    found = routes.suggestions(matter.place_path, [matter.category], units=units, day=timezone.localdate())
    return AskForm(data, units=units, suggested=found[matter.category])


def _handing(matter: Matter, data: QueryDict | None, files: Any) -> forms.Form:  # noqa: ARG001
    return HandOverForm(data, units=[unit for unit in units_for(matter.place_path) if unit.pk != matter.holder_id])


def _editing(matter: Matter, data: QueryDict | None, files: Any) -> forms.Form:  # noqa: ARG001
    return EditForm(data, initial={**vars(matter), "based_on": matter.version})


def _recategorising(matter: Matter, data: QueryDict | None, files: Any) -> forms.Form:  # noqa: ARG001
    return RecategoriseForm(data, initial={"category": matter.category})


def _merging(matter: Matter, data: QueryDict | None, files: Any) -> forms.Form:  # noqa: ARG001
    text, path, own = f"{matter.title} {matter.description}", matter.place_path, matter.thread.number
    new = matter.phase in {Phase.OPEN, Phase.ASKED, Phase.RETURNED}  # later on its number is typed
    near = alike(text, viewer=Viewer(), path=path, now=timezone.now(), without=own, public=True) if new else []
    form = MergeForm(
        data, near=[(one.number, f"{one.number} · {one.row.title}") for one in near if isinstance(one.row, Matter)]
    )
    if matter.phase == Phase.PROMISED:
        form.fields["reason"].help_text = _("并过去以后，这里答应的不再跟踪。要留着，请把那一件并进这一件。")
    return form


def read_already(matter: Matter, voices: Sequence[Voice]) -> None:
    """Let the forms use the voices of the page, all of them, instead of asking again."""
    vars(matter)["leaving"] = [(row.thread.number, _line(row)) for row in voices if row.thread.kind != "matter"]


def _leaving(matter: Matter) -> list[tuple[str, str]]:
    """The voices that may leave; two forms of one page ask."""
    known = vars(matter)
    if "leaving" not in known:
        known["leaving"] = [(row.thread.number, _line(row)) for row in splittable(matter)]
    return list(known["leaving"])


def _unlinking(matter: Matter, data: QueryDict | None, files: Any) -> forms.Form:  # noqa: ARG001
    return UnlinkForm(data, voices=_leaving(matter))


def _splitting(matter: Matter, data: QueryDict | None, files: Any) -> forms.Form:  # noqa: ARG001
    today = classes.choices(local_day(timezone.now()))
    return SplitForm(
        data, voices=_leaving(matter), classes=today, initial={"category": matter.category, "klass": matter.klass}
    )


def _line(row: Voice) -> str:
    return f"{row.thread.number} · {row.place.title} · {row.words.text[:40]}"


def _number(matter: Matter) -> str:
    return matter.thread.number


def _in(*phases: Phase) -> Callable[[Matter], bool]:
    return lambda matter: matter.phase in phases


def _live(matter: Matter) -> bool:
    return matter.phase in LIVE


class NoFieldsForm(forms.Form):
    """A button is enough."""


ACTS: dict[str, Act] = {
    act.code: act
    for act in (
        Act(
            "agree",
            _("同不同意改期"),
            "matter.open",
            lambda matter: matter.proposal is not None,
            promises.agreeing,
            lambda m, d, by, now: matters.agree_date(
                number=_number(m), by=by, now=now, **{**d, "agreed": d["agreed"] == "yes"}
            ),
            main=True,
        ),
        Act(
            "accept",
            _("答应：归我们管"),
            "answer",
            _in(Phase.ASKED),
            _plain(NoFieldsForm),
            lambda m, d, by, now: answering.accept(number=_number(m), by=by, now=now, told=heard(d)),
            main=True,
            follows=_("答应了就公开记在这家单位名下，反映的人会得到通知，时限照走。十分钟内可以撤回。"),
        ),
        Act(
            "promise",
            _("承诺：办什么、哪天办好"),
            "answer",
            _in(*ANSWERING),
            promises.promising,
            lambda m, d, by, now: answering.promise(
                number=_number(m), what=d["text"], due=d["due"], by=by, now=now, key=d["key"], told=heard(d)
            ),
            main=True,
        ),
        Act(
            "deliver",
            _("办完了：附上照片"),
            "owe",
            _in(Phase.PROMISED),
            promises.delivering,
            lambda m, d, by, now: answering.deliver(
                number=_number(m),
                commitment=uuid.UUID(d["commitment"]),
                text=d["text"],
                photos=sent(d),
                by=by,
                now=now,
                key=d["key"],
            ),
            main=True,
        ),
        *(Act(*fields) for fields in urging.ACTS),
        Act(
            "report",
            _("报告进展"),
            "owe",
            _in(*ANSWERING, Phase.MEETING),
            _plain(ReportForm),
            lambda m, d, by, now: answering.report(
                number=_number(m), text=d["text"], photos=sent(d), by=by, now=now, key=d["key"]
            ),
        ),
        Act(
            "propose",
            _("提议改期"),
            "owe",
            _in(Phase.PROMISED),
            promises.moving,
            lambda m, d, by, now: answering.propose_date(number=_number(m), by=by, now=now, **d),
        ),
        Act(
            "plan",
            _("列入计划：下一步是什么"),
            "answer",
            lambda matter: matter.phase in ANSWERING - {Phase.PROMISED},
            promises.planning,
            lambda m, d, by, now: answering.plan(
                number=_number(m), text=d["text"], due=d["due"], by=by, now=now, key=d["key"], told=heard(d)
            ),
        ),
        Act(
            "decline",
            _("不归我们管"),
            "answer",
            _in(Phase.ASKED, Phase.ACCEPTED),
            _words(_("为什么不归我们管（公开）")),
            lambda m, d, by, now: answering.decline(number=_number(m), reason=d["text"], by=by, now=now, told=heard(d)),
        ),
        Act(
            "take",
            _("别家转来的：接不接"),
            "take",
            lambda matter: matter.handover != "",
            _plain(TakeForm),
            lambda m, d, by, now: answering.answer_handover(
                number=_number(m), agreed=d["agreed"] == "yes", text=d["text"], by=by, now=now
            ),
            main=True,
            follows=_("接了就由这家单位负责，反映的人会得到通知，时限照走。十分钟内可以撤回。"),
        ),
        Act(
            "handover",
            _("转交给别家（对方答应以前还归我们）"),
            "answer",
            lambda matter: matter.phase in HANDING and matter.handover == "",
            _handing,
            lambda m, d, by, now: answering.hand_over(
                number=_number(m), unit=d["unit"], text=d["text"], by=by, now=now, key=d["key"]
            ),
        ),
        Act(
            "explain",
            _("办不了：说明原因和依据"),
            "answer",
            _in(*ANSWERING),
            _plain(ExplainForm),
            lambda m, d, by, now: answering.explain(
                number=_number(m), text=d["text"], ground=d["ground"], by=by, now=now
            ),
        ),
        Act(
            "reply",
            _("答复反映人（公开）"),
            "reply",
            lambda matter: matter.phase != Phase.MERGED,
            _words(_("答复的话（公开）")),
            lambda m, d, by, now: answering.reply(number=_number(m), text=d["text"], by=by, now=now, key=d["key"]),
            main=True,
        ),
        Act(
            "call",
            _("请窗口联系反映人"),
            "answer",
            _live,
            _words(_("要问反映人什么（不公开）"), _("窗口的社工看得到。")),
            lambda m, d, by, now: answering.want_call(number=_number(m), text=d["text"], by=by, now=now, key=d["key"]),
        ),
        Act(
            "ask",
            _("请谁来办"),
            "matter.open",
            _in(Phase.OPEN, Phase.ASKED, Phase.RETURNED),
            _asking,
            lambda m, d, by, now: matters.ask(
                number=_number(m), unit=d["unit"], message=d["message"], why=d["why"], by=by, now=now, key=d["key"]
            ),
            main=True,
        ),
        Act(
            "pause",
            _("时限先停一停"),
            "matter.open",
            lambda matter: matter.phase in ANSWERING and matter.paused_until is None,
            _plain(PauseForm),
            lambda m, d, by, now: clocks.pause(
                number=_number(m), reason=d["reason"], until=d["until"], text=d["text"], by=by, now=now
            ),
        ),
        Act(
            "resume",
            _("时限接着走"),
            "matter.open",
            lambda matter: matter.paused_until is not None,
            _plain(NoFieldsForm),
            lambda m, d, by, now: clocks.resume(number=_number(m), by=by, now=now),
        ),
        Act(
            "edit",
            _("改标题和说明"),
            "matter.open",
            lambda matter: matter.phase != Phase.MERGED,
            _editing,
            lambda m, d, by, now: matters.edit(
                number=_number(m),
                title=d["title"],
                description=d["description"],
                where=d["where"],
                based_on=d["based_on"],
                by=by,
                now=now,
            ),
        ),
        Act(
            "merge",
            _("并入另一件事"),
            "matter.open",
            _live,
            _merging,
            lambda m, d, by, now: joining.merge(
                number=_number(m), into=parse(d["number"]), reason=d["reason"], by=by, now=now
            ),
        ),
        Act(
            "unmerge",
            _("重新分开"),
            "matter.open",
            _in(Phase.MERGED),
            _plain(WhyForm),
            lambda m, d, by, now: joining.unmerge(number=_number(m), reason=d["reason"], by=by, now=now),
        ),
        Act(
            "split",
            _("拆出几条，另立一件"),
            "matter.open",
            lambda matter: matter.voice_count > 1 and matter.phase != Phase.MERGED,
            _splitting,
            lambda m, d, by, now: joining.split(number=_number(m), by=by, now=now, **d),
        ),
        Act(
            "category",
            _("改类别"),
            "matter.open",
            lambda matter: matter.phase != Phase.MERGED,
            _recategorising,
            lambda m, d, by, now: categories.recategorise(number=_number(m), by=by, now=now, **d),
        ),
        Act(
            "unlink",
            _("移出一条民声"),
            "matter.open",
            lambda matter: matter.voice_count > 1,
            _unlinking,
            lambda m, d, by, now: joining.unlink(
                voice=parse(d["number"]), matter=_number(m), reason=d["reason"], by=by, now=now
            ),
        ),
    )
}


def acts_for(matter: Matter, viewer: Viewer) -> list[Act]:
    """What this viewer may do to the matter as it stands."""
    return [
        act
        for act in ACTS.values()
        if act.when(matter) and gate.may(viewer, _verb(act, matter), matter) and not _own_date(act, matter, viewer)
    ]


def _verb(act: Act, matter: Matter) -> str:
    return "matter.steer" if act.code == "ask" and matter.phase == Phase.RETURNED else act.verb


def _own_date(act: Act, matter: Matter, viewer: Viewer) -> bool:
    own = str(matter.holder.uuid) in viewer.groups
    return own and (act.code == "agree" or (act.code == "take" and matter.handover not in viewer.groups))
