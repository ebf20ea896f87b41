"""Random sequences of arrivals and departures: the quorum at every minute is compared with a simple model."""

from dataclasses import replace

from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.core.meetings.rules import apply_meeting_entry, compute_headcount_at, find_quorum_lost_time
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.core.meetings.procedures import COUNCIL, build_meeting_state, minutes_after_start

PROCEDURE = replace(COUNCIL, proxies=1)
PEOPLE = st.integers(0, 8)
# Each act is (what happens, to whom, who represents them); the last matters only for "proxy".
ACTS = st.lists(st.tuples(st.sampled_from(["in", "out", "back", "aside", "proxy"]), PEOPLE, PEOPLE), max_size=40)


def build_entry(act, person, proxy, minute):
    """Return the verb and payload of the register entry for an act."""
    at = minutes_after_start(minute).isoformat()
    seat = f"p{person}"
    if act in {"in", "proxy"}:
        payload = {"seat": seat, "capacity": "member", "office": "", "came_at": at}
        if act == "proxy":
            payload["proxy"] = f"p{proxy}"
        return "signed_in", payload
    if act == "out":
        return "signed_out", {"seat": seat, "left_at": at}
    if act == "back":
        return "came_back", {"seat": seat, "at": at}

    return "stood_aside", {"seat": seat, "order": 1, "at": at}


class AttendanceModel:
    """A simple reference model of who is present, who is represented by whom, and who is recused."""

    def __init__(self):
        self.present = set()
        self.signed_in = set()
        self.proxy_by_person = {}
        self.recused = set()

    def allows(self, act, person, proxy):
        if act in {"in", "proxy"}:
            if person in self.signed_in:
                return False
            proxy_is_represented_herself = proxy in self.proxy_by_person
            proxy_represents_somebody = proxy in self.proxy_by_person.values()  # `PROCEDURE` allows one each
            proxy_is_free = (
                proxy in self.signed_in and not proxy_is_represented_herself and not proxy_represents_somebody
            )
            return act == "in" or (proxy_is_free and proxy != person)

        if person not in self.signed_in:
            return False
        allowed_by_act = {
            "out": person in self.present,
            "back": person not in self.present,
            "aside": person not in self.recused,
        }
        return allowed_by_act[act]

    def apply(self, act, person, proxy):
        if act in {"in", "proxy"}:
            self.signed_in.add(person)
        if act == "proxy":
            self.proxy_by_person[person] = proxy

        if act == "aside":
            self.recused.add(person)
        elif act == "out":
            self.present.discard(person)
        else:
            self.present.add(person)

    def count_present_and_recused(self):
        counted_people = set()
        recused_people = set()
        for person in self.present:
            proxy = self.proxy_by_person.get(person)
            if proxy is not None and proxy not in self.present:
                continue  # somebody who is represented counts only while the proxy is there

            counted_people.add(person)
            if person in self.recused or proxy in self.recused:
                recused_people.add(person)

        return len(counted_people), len(recused_people)


@given(ACTS)
@settings(max_examples=150, deadline=None, derandomize=True)
def test_headcount_of_every_minute_matches_the_model(acts):
    state = build_meeting_state(present=0, entitled=9, procedure=PROCEDURE)
    model = AttendanceModel()
    counts_by_minute = [(0, 0)]  # present, recused
    for minute, (act, person, proxy) in enumerate(acts, start=1):
        verb, payload = build_entry(act, person, proxy, minute)
        entry = EntryData(verb, actor="login:x", on_behalf_of="", at=minutes_after_start(minute), payload=payload)
        allowed = model.allows(act, person, proxy)
        try:
            state = apply_meeting_entry(state, entry)
        except Refusal:
            assert not allowed, (act, person, proxy)
        else:
            assert allowed, (act, person, proxy)
            model.apply(act, person, proxy)

        counts_by_minute.append(model.count_present_and_recused())

    for minute, (present, _recused) in enumerate(counts_by_minute):
        assert compute_headcount_at(PROCEDURE, state, minutes_after_start(minute)).present == present

    final_headcount = compute_headcount_at(PROCEDURE, state, minutes_after_start(len(acts)), item=1)
    assert (final_headcount.present, final_headcount.conflicted) == counts_by_minute[-1]

    # The quorum is two thirds of nine.
    quorate_minutes = [minute for minute, (present, _recused) in enumerate(counts_by_minute) if present >= 6]
    lost_at = find_quorum_lost_time(PROCEDURE, state, minutes_after_start(len(acts)))
    if not quorate_minutes:
        assert lost_at == minutes_after_start(0)
    elif quorate_minutes[-1] == len(acts):
        assert lost_at is None
    else:
        assert lost_at == minutes_after_start(quorate_minutes[-1] + 1)
