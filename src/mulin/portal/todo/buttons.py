"""The verb on the button of each type of task, in its row of 待办."""

from __future__ import annotations

from django.utils.translation import pgettext_lazy

_VERBS_AND_TYPES = (
    (pgettext_lazy("task", "受理"), "voice.waiting"),
    (pgettext_lazy("task", "派单"), "voice.assign voice.escalated voice.returned"),
    (pgettext_lazy("task", "签收"), "voice.unit_accept"),
    (pgettext_lazy("task", "承诺"), "voice.unit_promise"),
    (pgettext_lazy("task", "办结"), "voice.unit_deliver resolutions.duty"),
    (pgettext_lazy("task", "办理"), "voice.handle voice.office_handle"),
    (pgettext_lazy("task", "回访"), "voice.judgement"),
    (pgettext_lazy("task", "收听"), "voice.unheard"),
    (pgettext_lazy("task", "处置"), "voice.danger voice.danger_untaken rounds.help"),
    (
        pgettext_lazy("task", "联系"),
        (
            "voice.call voice.dispatch_call voice.dispatch_failed care.ask care.answers care.paused culture.offer "
            "mediation.gone"
        ),
    ),
    (pgettext_lazy("task", "通知"), "voice.dispatch_urgent notifications.tell notifications.unreachable people.answer"),
    (pgettext_lazy("task", "回复"), "voice.ticket_reply voice.urged voice.urged_unit voice.assist voice.later_words"),
    (
        pgettext_lazy("task", "答复"),
        "voice.petition people.request meetings.opinions meetings.invitation resolutions.objections hours.objection",
    ),
    (
        pgettext_lazy("task", "跟进"),
        (
            "voice.overdue voice.promise_due voice.milestone voice.unit_milestone voice.watched voice.diary_watched "
            "voice.nudged voice.diary_follow care.follow_up care.found care.unvisited resolutions.follow_up "
            "sharing.borrowed"
        ),
    ),
    (pgettext_lazy("task", "催办"), "voice.urged_in_vain voice.supervise sharing.late"),
    (pgettext_lazy("task", "核实"), "voice.possible_danger care.danger care.confirm people.review district.alarm"),
    (
        pgettext_lazy("task", "核对"),
        (
            "voice.released_words voice.withheld_text culture.check hours.clearing takedown.review upkeep.key "
            "upkeep.locked_disk"
        ),
    ),
    (
        pgettext_lazy("task", "审核"),
        (
            "voice.later_day culture.filing culture.review hours.approve hours.application people.mark_kind "
            "practices.request press.review press.proof records.approve sharing.asked"
        ),
    ),
    (pgettext_lazy("task", "复核"), "care.emergency press.unreviewed"),
    (pgettext_lazy("task", "确认"), "voice.withdrawn culture.hours resolutions.force rounds.reply rounds.renewal"),
    (pgettext_lazy("task", "导入"), "culture.paste"),
    (
        pgettext_lazy("task", "安排"),
        (
            "care.alone care.stand_in rounds.pairing hours.asked people.vacancy groups.term meetings.call "
            "voice.arrange_visit governance.demanded governance.assembly governance.delegates governance.appraisal"
        ),
    ),
    (pgettext_lazy("task", "调整"), "culture.setback election.setback meetings.setback sharing.setback"),
    (pgettext_lazy("task", "准备"), "meetings.prepare"),
    (pgettext_lazy("task", "召开"), "meetings.hold"),
    (
        pgettext_lazy("task", "公布"),
        "meetings.minutes resolutions.post culture.post collective.account collective.large",
    ),
    (
        pgettext_lazy("task", "登记"),
        (
            "hours.record meetings.resolve press.sample reporting.report collective.rent collective.signing "
            "collective.paying records.holidays"
        ),
    ),
    (pgettext_lazy("task", "填报"), "circulars.answer privacy.audit"),
    (pgettext_lazy("task", "汇总"), "circulars.collect"),
    (pgettext_lazy("task", "修改"), "press.returned culture.mend"),
    (pgettext_lazy("task", "续期"), "press.permit hours.rules"),
    (pgettext_lazy("task", "排查"), "upkeep.night upkeep.channel"),
    (pgettext_lazy("task", "代办"), "steps.handed"),
    (
        pgettext_lazy("task", "继续"),
        "rounds.visit rounds.table election.next mediation.next privacy.sheet",
    ),
    (pgettext_lazy("task", "查看"), "meetings.attend resolutions.announced collective.ending rounds.reminder"),
)
BUTTON_LABELS = {name: verb for verb, type_names in _VERBS_AND_TYPES for name in type_names.split()}
DEFAULT_BUTTON_LABEL = pgettext_lazy("task", "办理")  # for the types of other packages
