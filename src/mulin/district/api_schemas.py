"""JSON schemas of a sub-district's responses to its district, used for OpenAPI and for validation."""

from __future__ import annotations

from mulin.portal.api.schemas import MOMENT, YES_NO, Schema, build_array_schema, build_object_schema

FORMAT = 1  # raised only when a district of an earlier version would misread an answer; new fields do not raise it
ROOT = "/api/v1/district"
MONTHLY_COUNTS = (
    "opened",
    "delivered",
    "due",
    "on_time",
    "judged",
    "solved",
    "unjudged",
    "answer_due",
    "answered",
    "rated",
    "satisfied",
)
DENOMINATOR_OF = {
    "on_time": "due",
    "solved": "judged",
    "answered": "answer_due",
    "satisfied": "rated",
    "late": "running",
}
CURRENT_COUNTS = ("running", "late", "week")


def _make_nullable(schema: Schema) -> Schema:
    return {"anyOf": [schema, {"type": "null"}]}


COUNT: Schema = {"type": "integer", "minimum": 0, "maximum": 999_999_999}
NAME: Schema = {"type": "string", "maxLength": 200}
WORD: Schema = {"type": "string", "maxLength": 40}
HASH: Schema = {"type": "string", "pattern": "^[0-9a-f]{64}$"}
UUID: Schema = {"type": "string", "pattern": "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$"}
DAY: Schema = {"type": "string", "format": "date"}
MONTH: Schema = {"type": "string", "pattern": "^2[0-9]{3}-(0[1-9]|1[0-2])$"}
FILE: Schema = {"type": "string", "maxLength": 512 * 1024}

ANY_STATUS = build_object_schema(format=COUNT)  # what every version answers
STATUS = build_object_schema(
    format=COUNT,
    made_at=MOMENT,
    identity=HASH,
    name={**NAME, "minLength": 1},
    name_en=NAME,
    version=WORD,
    backups_on=YES_NO,
    backup=_make_nullable(build_object_schema(at=MOMENT, missing_files=COUNT)),
    drill=_make_nullable(build_object_schema(at=MOMENT, passed=YES_NO)),
    verification=_make_nullable(build_object_schema(at=MOMENT, findings=COUNT)),
)
HISTORY = build_object_schema(
    days=build_array_schema(
        build_object_schema(day=DAY, code={"type": "string", "pattern": "^[0-9A-Z]{4}(-[0-9A-Z]{4}){2}$"})
    ),
    head=build_object_schema(seq=COUNT, hash=HASH),
    entry_hash=_make_nullable(HASH),
)
FIGURES = build_object_schema(
    months=build_array_schema(MONTH),
    least=COUNT,
    categories=build_array_schema(build_object_schema(code=WORD, name=NAME, name_en=NAME)),
    monthly=build_array_schema(build_object_schema(month=MONTH, category=WORD, **dict.fromkeys(MONTHLY_COUNTS, COUNT))),
    standing=build_array_schema(build_object_schema(category=WORD, **dict.fromkeys(CURRENT_COUNTS, COUNT))),
    requests=build_array_schema(build_object_schema(month=MONTH, heard=COUNT)),
    waiting=COUNT,
)
_SUM = build_object_schema(good=COUNT, n=COUNT, silent=COUNT, median=_make_nullable(COUNT))
_FIGURE = build_object_schema(
    key=WORD,
    version=COUNT,
    distance=WORD,
    first=DAY,
    last=DAY,
    kept=_SUM,
    recounted=_make_nullable(_SUM),
    amounts=build_array_schema(build_object_schema(amount=COUNT, n=COUNT)),
)
_FIGURE["properties"]["estimated"] = YES_NO  # not required: it is sent only for walks on a drawing
DISTANCES = build_object_schema(month=_make_nullable(MONTH), figures=build_array_schema(_FIGURE))
OFFER = build_object_schema(card=UUID, revision=COUNT, state=WORD)
METHODS = build_object_schema(files=build_array_schema(FILE), offers=build_array_schema(OFFER))
SENT_CARD = build_object_schema(file=FILE)
