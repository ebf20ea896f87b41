"""What to type where a field's HTML and the walker's hints do not tell."""

from __future__ import annotations

import re
from itertools import chain

from tests.pages.samples_access import PASSWORD
from tests.simulation.pages import Field
from tests.trust.filled_forms.town import RESIDENTS, SECRETARY

# The first pattern that matches "press field" gives the field's values, in the order in which they are tried.
TYPED_VALUES: dict[str, tuple[str, ...]] = {
    r"people:(edit|particulars|number|add_mark) door": ("3-201", "3-202"),
    r".* (?!open_)(\w+_)?door(-\d+)?": ("3-202", "3-201"),
    r".* (shown|person-1)": (RESIDENTS[0], "王桂芳"),
    r"\w+:paste_(roll|sign_ups|helpers) text": (f"1. {RESIDENTS[0]}\n2. {RESIDENTS[1]}", f"1. {RESIDENTS[2]}"),
    r"access:verification password|access:.* (old|current)\w*": (PASSWORD,),
    r"access:(new|change)_password .*": ("guihua-kai-2026",),
    r"care:desk pairs (pasted|text|names|sheet)": (f"帮扶人\t帮扶对象\n{RESIDENTS[0]}\t{RESIDENTS[1]}",),
    r"care:helpers new name": ("方文兰 不在册",),
    r"care:glass open name": (RESIDENTS[0],),
    r"checklist:communities lines": ("荷塘村",),
    r"checklist:staff lines": ("方文兰 社工 桂花新村社区",),
    r"collective:.* area": ("60平方米",),
    r"collective:.* account": ("6222020200112233",),
    r"collective:.* (reserve|welfare)": ("10", "20"),
    r"collective:\w+ earlier (starts|signed)_on": ("2024-01-05", "2024-01-04"),
    r"collective:\w+ earlier ends_on": ("2025-01-04", "2025-02-04"),
    r"collective:\w+ earlier first_due_on": ("2024-12-31", "2024-06-30"),
    r"culture:new kind": ("course",),
    r"culture:new places": ("20", "21"),
    r"diary:handover give \w+": (SECRETARY,),
    r"imports:people file": ("姓名,门牌,出生年份\n方文兰,3-201,1950",),
    r"imports:logins file": ("姓名,角色,社区\n方文兰,社工,桂花新村社区",),
    r"imports:facilities file": ("名称,类别,社区,经度,纬度\n第二药店,药店,GH,120.004,30.0",),
    r"imports:pairs file": (f"帮扶人,帮扶对象,帮扶人身份\n李志强,{RESIDENTS[1]},党员",),
    r"meetings:(change_procedure|local_figures) starts_on": ("2026-12-25", "2026-12-26"),
    r"people:(add|arrival) arrival": ("moved_in",),
    r"sharing:add code": ("9787020002207",),
    r"sharing:(stocktake|box|stock)\b.* (code|codes|scans|barcodes?)": ("4711", "4712"),
    r"timebank:\w+ (sheet|given) (began|starts)(-1)?": ("08:00", "08:10"),
    r"timebank:\w+ (sheet|given) (ended|ends)(-1)?": ("09:00", "09:10"),
    r"voice:new_category code": ("heating", "heating-2"),
    r"worklog:.* (headcount|entitled)": ("30", "31"),
    r"worklog:.* clock": ("08:00", "08:30"),
    r"worklog:new category": ("talk", "work"),
    r"takedown\S* \w*words?": ("滴水", "桂花"),
}


def find_typed_values(press: str, field: Field, of_state: dict[str, tuple[str, ...]]) -> tuple[str, ...]:
    """Return a field's values; `of_state` holds those that only the present state knows, such as a card's number."""
    patterns = chain(of_state.items(), TYPED_VALUES.items())
    return next((values for pattern, values in patterns if re.fullmatch(pattern, f"{press} {field.name}")), ())
