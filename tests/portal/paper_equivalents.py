"""The staff page and the paper form equivalent to each thing a resident can do on a phone.

A test walks every URL that a resident can post to, and fails for one that is listed neither here nor
among the things that only the user can do.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class OfflineEquivalent:
    """The offline alternative to one online action: the staff's service-desk page and the paper form.

    `paper` is the form's name under `/paper/`, `print_view` the URL name that prints it. A page that serves
    both the resident and the worker who writes for the resident is its own counter.
    """

    counter: str
    paper: str = ""
    print_view: str = ""


OFFLINE_EQUIVALENTS = {
    "voice:say": OfflineEquivalent("voice:intake", "say"),
    "voice:judge": OfflineEquivalent("voice:judge_desk", "judge"),
    "voice:judge_more": OfflineEquivalent("voice:judge_desk", "judge"),
    "voice:more": OfflineEquivalent("voice:hers", "own"),
    "voice:nudge": OfflineEquivalent("voice:hers", "own"),
    "voice:again": OfflineEquivalent("voice:hers", "own"),
    "voice:disagree": OfflineEquivalent("voice:voice_desk", "own"),
    "voice:own_choice": OfflineEquivalent("voice:voice_desk", "own"),
    "voice:own_danger": OfflineEquivalent("voice:voice_desk", "own"),
    "voice:own_phone": OfflineEquivalent("voice:voice_desk", "own"),
    "voice:own_photos": OfflineEquivalent("voice:voice_desk", "own"),
    "voice:confirm": OfflineEquivalent("voice:hers", "own"),
    "voice:show": OfflineEquivalent("voice:hers", "own"),
    "voice:hide": OfflineEquivalent("voice:hers", "own"),
    "voice:withdraw": OfflineEquivalent("voice:hers", "own"),
    "voice:forget": OfflineEquivalent("voice:hers", "own"),
    "voice:restore": OfflineEquivalent("voice:hers", "own"),
    "voice:join": OfflineEquivalent("voice:intake", "say"),
    "voice:me_too": OfflineEquivalent("voice:intake", "say"),
    "voice:recognise": OfflineEquivalent("voice:known", "own"),
    "voice:thread": OfflineEquivalent("voice:thread", "say"),
    "deliberation:meeting": OfflineEquivalent("deliberation:meeting", "say"),
    "surveys:answer": OfflineEquivalent("surveys:stack", print_view="surveys:forms"),
    "surveys:open": OfflineEquivalent("surveys:stack", print_view="surveys:forms"),
    "deliberation:object": OfflineEquivalent("deliberation:object", print_view="deliberation:paper"),
    "governance:start": OfflineEquivalent("governance:start", "say"),
    "governance:demand": OfflineEquivalent("governance:demand", print_view="governance:demand_pdf"),
    "mediation:case": OfflineEquivalent("mediation:case", print_view="mediation:paper"),
    "reporting:new": OfflineEquivalent("reporting:new", "say"),
    "reporting:report": OfflineEquivalent("reporting:report", "say"),
    "election:mine": OfflineEquivalent("election:register", print_view="election:paper"),
    "culture:association_keep": OfflineEquivalent("culture:association_keep", "say"),
    "culture:activity": OfflineEquivalent("culture:activity", print_view="culture:paper"),
    "culture:join": OfflineEquivalent("culture:sign_ups", print_view="culture:paper"),
    "culture:join_shift": OfflineEquivalent("culture:occasion", print_view="culture:paper"),
    "culture:receipt": OfflineEquivalent("culture:sign_ups", print_view="culture:paper"),
    "culture:lesson_finished": OfflineEquivalent("culture:lesson_note", "say"),
    "culture:new": OfflineEquivalent("culture:new", "say"),
    "culture:keep": OfflineEquivalent("culture:keep", "say"),
    "culture:sign_ups": OfflineEquivalent("culture:sign_ups", "say"),
    "culture:occasion": OfflineEquivalent("culture:occasion", print_view="culture:paper"),
    "nearby:facility": OfflineEquivalent("nearby:keep", "say"),
    "care:act": OfflineEquivalent("care:pair_act", print_view="care:slip"),
    "care:plan": OfflineEquivalent("care:pair", print_view="care:slip"),
    "care:away": OfflineEquivalent("care:away_for", "say"),
    "care:ask": OfflineEquivalent("care:ask_for", print_view="care:door"),
    "rounds:reply_by_card": OfflineEquivalent("rounds:door", print_view="rounds:doors"),
    "rounds:reply_by_link": OfflineEquivalent("rounds:door", print_view="rounds:doors"),
    "care:report": OfflineEquivalent("care:visits", print_view="care:slip"),
    "care:withdraw_report": OfflineEquivalent("care:pair", print_view="care:slip"),
    "care:here": OfflineEquivalent("care:pair_act", print_view="care:slip"),
    "timebank:mine": OfflineEquivalent("timebank:plan", "say"),
    "timebank:certify": OfflineEquivalent("timebank:account", "say"),
    "timebank:use": OfflineEquivalent("timebank:use_desk", "say"),
    "timebank:own_help": OfflineEquivalent("timebank:help", print_view="timebank:slip_pdf"),
    "timebank:skills": OfflineEquivalent("timebank:skills", "say"),
    "timebank:skill": OfflineEquivalent("timebank:skill", "say"),
    "sharing:item": OfflineEquivalent("sharing:item", "say"),
    "sharing:loan": OfflineEquivalent("sharing:loan", print_view="sharing:sheet"),
    "notifications:wechat": OfflineEquivalent("notifications:hers", "my-data"),
    "notifications:message": OfflineEquivalent("notifications:waiting", print_view="notifications:doors_pdf"),
    "notifications:mine": OfflineEquivalent("notifications:hers", "my-data"),
    "access:my_ask": OfflineEquivalent("access:rights", "my-data"),
    "access:my_withdraw": OfflineEquivalent("people:withdraw", "my-data"),
}

MACHINE_ENDPOINTS = ("voice:open311", "district:offers")  # addresses that other programs send to, with a key

EXEMPT_PAGES = {
    "voice:alike": "shows the open matters of a picked place; the counter's line shows similar ones",
    "voice:slip_door": "shows one's own page; at the counter the worker opens it by the number",
    "mine": "shows one's own items; at the counter the worker opens them by the name or the number",
    "voice:slip_clear": "concerns only what one's own phone remembers",
    "voice:judge_undo": "takes back a press on one's own phone; a worker removes what she recorded at voice:unjudge",
    "access:card": "signing in with one's own card; at the counter the worker knows her",
    "voice:wechat": "signing in with one's own WeChat; at the counter a new card or receipt ends the link",
    "voice:wechat_messages": "WeChat posts here; the counter and the paper form are those of voice:say",
    "access:staff": "signing in of those who work",
    "access:unit": "signing in of units",
    "first-steward": "signing in of those who work",
    "access:link": "signing in of units",
    "voice:job": "of units; a worker can write their answer down",
    "voice:job_code": "of units; it only leads to a link",
    "access:second": "signing in of those who work",
    "access:verification": "signing in of those who work",
    "access:code_sheet": "signing in of those who work",
    "recover-admin": "signing in of those who work",
    "access:new_password": "passwords of those who work",
    "access:change_password": "passwords of those who work",
    "confirm-date": "of those who work: whether the computer has the right date",
    "access:away": "of those who work: who stands in for them",
    "access:back": "of those who work: who stands in for them",
    "access:saved_views": "of those who work: their own views of a list",
    "tasks": "of those who work: who takes which task",
    "notifications:setback": "of those who work: a task",
    "access:sign_out": "leaving",
    "deliberation:invitation": "of units; whoever keeps the meeting can write their answer down",
    "deliberation:duty": "of units; whoever keeps the resolution can write their report down",
    "governance:mandate": "of those who work; whoever calls meetings there may end it",
    "collective:overview": "of those who work; a resident reads it, and asks by a voice",
    "collective:contract": "of those who work; a resident reads it, and asks by a voice",
    "collective:statement": "of those who work; a resident reads it, and asks by a voice",
    "collective:payout": "of those who work; a resident reads it, and asks by a voice",
    "imports:staged": "of those who work; whoever began it may go on",
    "imports:one": "of those who work; whoever may bring in such lists",
    "imports:undo": "of those who work; whoever may bring in such lists",
    "imports:drop": "of those who work; whoever began it may stop",
    "election:door": "of those who sit at a counting table: the code is on paper",
    "election:seat": "of those who sit at a counting table: what they type is a paper ballot",
    **{
        f"sharing:{name}": "of those who keep a station; every worker of its community may do the same"
        for name in ("line", "add", "edit", "boxes", "box", "stocktake", "rules", "stock", "loans")
    },
    "gallery": "shows components",
    "demo-step": "only in the demo",
    "tour": "signs in as one of the demo's made-up people",
    "tour-fill": "fills a made-up form in the demo",
    "tour-tamper": "works on a scratch copy",
}
