"""Random sequences of arrivals and departures: the quorum at every minute is compared with a simple model."""

from dataclasses import replace

from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.core.meetings.rules import apply_meeting_entry, compute_headcount_at, find_quorum_lost_time
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.core.meetings.procedures import COUNCIL, meeting, minutes

PROCEDURE = replace(COUNCIL, proxies=1)
PEOPLE = st.integers(0, 8)
ACTS = st.lists(st.tuples(st.sampled_from(["in", "out", "back", "aside", "proxy"]), PEOPLE, PEOPLE), max_size=40)


def entry(what, who, other, minute):
    at = minutes(minute).isoformat()
    if what in {"in", "proxy"}:
        fact = {"seat": f"p{who}", "capacity": "member", "office": "", "came_at": at}
        return "signed_in", fact | ({"proxy": f"p{other}"} if what == "proxy" else {})
    if what == "out":
        return "signed_out", {"seat": f"p{who}", "left_at": at}
    if what == "back":
        return "came_back", {"seat": f"p{who}", "at": at}

    return "stood_aside", {"seat": f"p{who}", "order": 1, "at": at}


class ByHand:
    """Names on a slip of paper: who sits here, for whom, and who stands aside."""

    def __init__(self):
        self.here = set()
        self.known = set()
        self.stands = {}
        self.aside = set()

    def allows(self, what, who, other):
        if what in {"in", "proxy"}:
            if who in self.known:
                return False
            free = other in self.known and other not in self.stands and other not in self.stands.values()
            return what == "in" or (free and other != who)
        if who not in self.known:
            return False
        return {"out": who in self.here, "back": who not in self.here, "aside": who not in self.aside}[what]

    def note(self, what, who, other):
        if what in {"in", "proxy"}:
            self.known.add(who)
        if what == "proxy":
            self.stands[who] = other

        if what == "aside":
            self.aside.add(who)
        elif what == "out":
            self.here.discard(who)
        else:
            self.here.add(who)

    def counts(self):
        present = {who for who in self.here if who not in self.stands or self.stands[who] in self.here}
        return len(present), len({who for who in present if {who, self.stands.get(who)} & self.aside})


@given(ACTS)
@settings(max_examples=150, deadline=None, derandomize=True)
def test_every_minute_counts_who_is_there_and_no_others(acts):
    state = meeting(0, 9, procedure=PROCEDURE)
    hand = ByHand()
    seen = [(0, 0)]
    for minute, (what, who, other) in enumerate(acts, start=1):
        verb, fact = entry(what, who, other, minute)
        allowed = hand.allows(what, who, other)
        try:
            state = apply_meeting_entry(state, EntryData(verb, "login:x", "", minutes(minute), fact))
        except Refusal:
            assert not allowed, (what, who, other)
        else:
            assert allowed, (what, who, other)
            hand.note(what, who, other)

        seen.append(hand.counts())

    for minute, (present, _aside) in enumerate(seen):
        assert compute_headcount_at(PROCEDURE, state, minutes(minute)).present == present

    last = compute_headcount_at(PROCEDURE, state, minutes(len(acts)), 1)
    assert (last.present, last.conflicted) == seen[-1]

    few = [present < 6 for present, _aside in seen]  # two thirds of nine
    since = find_quorum_lost_time(PROCEDURE, state, minutes(len(acts)))
    if not few[-1]:
        assert since is None
    else:
        assert since == minutes(len(few) - few[::-1].index(False) if False in few else 0)
