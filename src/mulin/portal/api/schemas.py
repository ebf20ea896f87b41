"""JSON schemas of the read API's responses."""

from __future__ import annotations

from typing import Any

Schema = dict[str, Any]

TEXT: Schema = {"type": "string"}
NULLABLE_TEXT: Schema = {"type": ["string", "null"]}
COUNT: Schema = {"type": "integer", "minimum": 0}
MOMENT: Schema = {"type": "string", "format": "date-time"}
MAYBE_MOMENT: Schema = {"type": ["string", "null"], "format": "date-time"}
DEGREES: Schema = {"type": ["number", "null"]}


def build_array_schema(item: Schema) -> Schema:
    """Return the JSON schema of an array of the given items."""
    return {"type": "array", "items": item}


def build_object_schema(**fields: Schema) -> Schema:
    """Return the JSON schema of an object with exactly these fields."""
    return {"type": "object", "properties": fields, "required": list(fields), "additionalProperties": False}


def build_paginated_list_schema(item: Schema) -> Schema:
    """Return the JSON schema of one page of a list, with the URL of the next page."""
    return build_object_schema(items=build_array_schema(item), next=NULLABLE_TEXT)


PROBLEM = build_object_schema(error=TEXT)
MATTER_FIELDS: dict[str, Schema] = {
    "number": TEXT,
    "title": TEXT,
    "description": TEXT,
    "category": TEXT,
    "category_name": TEXT,
    "place": TEXT,
    "place_name": TEXT,
    "place_name_en": TEXT,
    "state": {"enum": ["running", "judging", "closed"]},
    "phase": TEXT,
    "outcome": {"enum": ["solved", "explained", "unjudged", "withdrawn", None]},
    "holder": TEXT,
    "holder_en": TEXT,
    "level": COUNT,
    "round": COUNT,
    "opened_at": MOMENT,
    "due_at": MAYBE_MOMENT,
    "window_ends": MAYBE_MOMENT,
    "closed_at": MAYBE_MOMENT,
    "voices": COUNT,
    "judged": COUNT,
    "judged_solved": COUNT,
    "speakers": COUNT,
}
MATTER = build_object_schema(**MATTER_FIELDS)
PROMISE = build_object_schema(
    owner=TEXT,
    owner_en=TEXT,
    what=TEXT,
    due_on={"type": "string", "format": "date"},
    first_due_on={"type": "string", "format": "date"},
    asked_due_on={"type": ["string", "null"], "format": "date"},
    promised_at=MOMENT,
    delivered_at=MAYBE_MOMENT,
    dropped_at=MAYBE_MOMENT,
)
STEP = build_object_schema(seq=COUNT, at=MOMENT, verb=TEXT, who=TEXT, what=TEXT, text=TEXT)
WHOLE_MATTER = build_object_schema(
    **MATTER_FIELDS, promises=build_array_schema(PROMISE), timeline=build_array_schema(STEP), merged_into=NULLABLE_TEXT
)
PLACE = build_object_schema(path=TEXT, kind=TEXT, name=TEXT, name_en=TEXT, phone=TEXT, lat=DEGREES, lon=DEGREES)
LINE = build_object_schema(
    seq=COUNT, at=MOMENT, number=TEXT, kind=TEXT, verb=TEXT, who=TEXT, what=TEXT, previous=TEXT, hash=TEXT
)
MEETING_FIELDS: dict[str, Schema] = {
    "number": TEXT,
    "kind": TEXT,
    "kind_name": TEXT,
    "title": TEXT,
    "place": TEXT,
    "place_name": TEXT,
    "place_name_en": TEXT,
    "room": TEXT,
    "starts_at": MAYBE_MOMENT,
    "state": {
        "enum": ["wanted", "noticed", "open", "inquorate", "held", "minutes", "confirmed", "cancelled"],
    },
    "convenor": NULLABLE_TEXT,
    "convenor_en": NULLABLE_TEXT,
}
MEETING = build_object_schema(**MEETING_FIELDS)
YES_NO: Schema = {"type": "boolean"}
VOTE = build_object_schema(
    text=TEXT,
    passed=YES_NO,
    entitled=COUNT,
    present=COUNT,
    conflicted=COUNT,
    needed=COUNT,
    channels=build_array_schema(build_object_schema(channel=TEXT, yes=COUNT, no=COUNT, abstain=COUNT, invalid=COUNT)),
)
DUTY = build_object_schema(
    resolution=TEXT,
    what=TEXT,
    owner=TEXT,
    owner_en=TEXT,
    due_on={"type": "string", "format": "date"},
    budget_fen=COUNT,
    matter=NULLABLE_TEXT,
    done_at=MAYBE_MOMENT,
)
AGENDA = build_object_schema(
    order=COUNT,
    title=TEXT,
    about=NULLABLE_TEXT,
    disposition=TEXT,
    postponed=YES_NO,
    votes=build_array_schema(VOTE),
    duties=build_array_schema(DUTY),
)
INVITED = build_object_schema(name=TEXT, asked=YES_NO, came=YES_NO, answer=TEXT)
PRESENT = build_object_schema(
    total=COUNT, by_capacity=build_array_schema(build_object_schema(capacity=TEXT, count=COUNT))
)
WHOLE_MEETING = build_object_schema(
    **MEETING_FIELDS,
    notice=TEXT,
    summary=TEXT,
    agenda=build_array_schema(AGENDA),
    present=PRESENT,
    power=build_array_schema(INVITED),
)
_SHARE = {"anyOf": [build_object_schema(percent=COUNT, low=COUNT, high=COUNT), {"type": "null"}]}
RATE = build_object_schema(n=COUNT, silent=COUNT, share=_SHARE)
_RATE_FIELDS = {"answered": RATE, "solved": RATE, "satisfied": RATE}
RATES = build_object_schema(
    months=build_array_schema(TEXT),
    least=COUNT,
    **_RATE_FIELDS,
    places=build_array_schema(build_object_schema(place=TEXT, **_RATE_FIELDS)),
)
