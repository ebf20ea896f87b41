"""The fields of which a promise does not hold, beyond those that the simulation exempts."""

from __future__ import annotations

from tests.simulation.faults import Exemption, Fault, Promise

EXEMPTIONS = (
    Exemption(
        "it answers a question that this sending does not raise, such as one about a namesake or an unknown name",
        {Promise.STORED},
        (
            r"culture:\w+ (come|help) (phone|namesake|same)",
            r"\w+:(paste_\w+ rest_as_guests|check_sign_ups rest)",
            r"election:\w+ \w+ of_age",
            "(timebank:find balances door-N|people:entrust delegate_door)",
            r"voice:\w+ deliver without_photo",
        ),
    ),
    Exemption(
        "both values mean the same here: one row is all rows, a day has passed, or a default or another rule holds",
        {Promise.STORED},
        (
            "checklist:routes category_green",
            "collective:contract rent through",
            "culture:(keep dates|new) skips_holidays",
            "culture:sign_ups give_back only",
            "election:many voters (chosen|everybody)",
            "press:cut spot",
            "voice:job when day",
            r"voice:\w+ split category",
            "press:(act|write) publish on",
            "sharing:(boxes new fill|edit copy state)",
        ),
    ),
    Exemption(
        "one text goes to each of several rows: the ticked reports, or the members of a household",
        {Promise.ONCE},
        (r"voice:pile (join|answer) \w+ in \w+", r"rounds:door \w+ \S+-note in rounds_answer"),
    ),
    Exemption(
        "the row's cell only repeats what the name and the head of the sheet say",
        {Promise.STORED},
        ("timebank:desk sheet (door|began|ended|hours)-N",),
    ),
    Exemption("a job in a flat publishes only its estate", {Promise.STORED}, ("voice:voice_desk open where",)),
    Exemption("it is shown on the new matter's page", {Promise.SHOWN}, ("voice:matter_desk split description",)),
    Exemption("a kind's words are shown on its own form", {Promise.SHOWN}, ("voice:new_kind words",)),
    Exemption("only a stand-in's refusal differs by its side", {Promise.STORED}, ("care:pair no side",)),
    Exemption(
        "it only fills in the form that follows", {Promise.STORED}, ("sharing:add code", "group add_members file")
    ),
    Exemption("the pasted names join the ticked ones", {Promise.SHOWN}, ("worklog:event edit ticked",)),
    Exemption("it is the day for which the names are looked up", {Promise.STORED}, (r"\w+:paste_\w+ on",)),
    Exemption(
        "the two are a pair already, which changes nothing", {Promise.STORED}, ("care:person pair (since|kind)",)
    ),
    Exemption("it is asked for only where a figure was changed", {Promise.STORED}, ("timebank:rules choose decided",)),
    Exemption("the form says that it is published", {Promise.PRIVATE}, ("election:keep answer reason",)),
    Exemption(
        "it chooses the page or the paper that follows",
        {Promise.STORED},
        ("culture:new then_post", "reports:brief_choose add more", r"surveys:forms \w+ paper"),
    ),
    Exemption(
        "it counts only with another value: a comment, a multiple choice, or the order to move a line",
        {Promise.STORED},
        ("surveys:desk (sheet reply-N|add most)", "reports:summary target"),
    ),
    Exemption(
        "it is shown in the typeset newspaper, or on English pages",
        {Promise.SHOWN},
        ("press:issue_(new motto|slot caption)", "voice:(rule set|new_category|new_kind) name_en"),
    ),
    Exemption(
        "a script hides it until its type of column, list or event is chosen",
        {Promise.STORED},
        (
            r"rounds:(new \w+|column) (kind|urgent|reported)_\w+",
            r"rounds:column (fact|has_formula|formula|has_total|reminder-\w+)",
            "worklog:(new|event edit) (counts_as|minutes)",
            r"rounds:(new \w+|round rule) (joined_by|condition_N|use|areas)",
        ),
    ),
    Exemption(
        "it corrects, ends or tells of her own record, which stays after her death",
        {Promise.DEAD},
        (
            "people:(edit|arrival|particulars|number|add_mark|withdraw|apart|same|different) afterwards",
            "people:household edit afterwards",
            "(access:rights|notifications:hers|group (delete_)?member|sheets:for_person upload) afterwards",
            "timebank:(use_desk (close|writeoff)|find balances) afterwards",
            "care:(leave|apart_from|manages|person (lift_ban|manages|correct_day|leave)) afterwards",
        ),
    ),
    Exemption(
        "the name is not looked up: on a public form, as author or recipient, for an account, or as no resident's",
        {Promise.DEAD},
        (
            r"(rounds:reply_by_link|voice:say|culture:join\w*) \S+",
            r"sharing:\w+( item)? author",
            r"access:new_\w+ \w+ display_name",
            r"collective:members admit \w+",
            "sheets:fill download recipient",
            "circulars:answer record told_by",
        ),
    ),
    Exemption("it names an official of another body", {Promise.DEAD}, (r"voice:petition_desk \w+ authority",)),
    Exemption("a mandatory report may be about somebody who has died", {Promise.DEAD}, (r"reporting:new \w+",)),
    Exemption("a pasted name that matches nobody waits as 未匹配", {Promise.DEAD}, (r"rounds:new \w+ pasted",)),
    Exemption(
        "the buttons beside the filters replace the whole selection, whatever is ticked",
        {Promise.SHOWN},
        ("sheets:(fill|other_sheet) (columns|who) mark",),
    ),
    Exemption("it asks once for each column of the form, not for each row", {Promise.FEW_QUERIES}, ("sheets:fill.*",)),
    Exemption("the sample names a list that its visitor may not open", {Promise.OFFERED}, ("access:saved_views",)),
)


def is_exempt(fault: Fault) -> bool:
    return fault.is_exempt or any(exemption.covers(fault) for exemption in EXEMPTIONS)
