"""Who sees what was said and decided at meetings.

The test functions hold no assertions: each creates rows and returns them by name. `access_table` then puts every
question of its table about every row to each role of `town`. A heading asks questions; each line under it names a row,
or "any" for all of them, and then exactly the roles that must get a yes.

    visible: list read    Does `gate.filter_visible` keep the row, for the purpose "list" and for "read"?
    may: keep             Does `gate.has_permission` allow the viewer to manage ("keep") the row?

A bar joins headings that have the same answers. STAFF are the community's `worker` and `secretary`, and the
sub-district's `office`.
"""

from mulin.apps.deliberation.models import (
    Appraisal,
    Duty,
    Motion,
    Opinion,
    Resolution,
    ResolutionObjection,
    Series,
    Speech,
)
from tests.access.tables import access_table

PUBLIC = (Speech, Motion, Opinion, Resolution, Series)


@access_table(
    PUBLIC,
    """
    visible: list read | may: read
        any     EVERYBODY
    may: keep
        any     secretary office
    """,
)
def test_speeches_motions_and_resolutions_are_public(town):
    return {model.__name__: town.make(model) for model in PUBLIC}


@access_table(
    Appraisal,
    """
    visible: list read | may: read keep
        any     secretary office
    """,
)
def test_who_sees_an_appraisal(town):
    return {"appraisal": town.make(Appraisal)}


@access_table(
    Duty,
    """
    visible: list read | may: read
        any                 EVERYBODY
    visible: report | may: report
        the unit's          unit secretary office
        the other unit's    other_unit secretary office
        the club's          secretary office
    """,
)
def test_who_sees_and_reports_on_a_duty(town):
    return {
        "the unit's": town.make(Duty, owner=town.unit),
        "the other unit's": town.make(Duty, owner=town.other_unit),
        "the club's": town.make(Duty, owner=town.club),
    }


@access_table(
    ResolutionObjection,
    """
    visible: list read | may: read
        the resident's  resident STAFF
        by name only    STAFF
    may: keep
        any             secretary office
    """,
)
def test_who_sees_an_objection_to_a_resolution(town):
    return {
        "the resident's": town.make(ResolutionObjection, person=town.resident),
        # `town.resident` is named "resident". Having the objector's name must not show her the objection.
        "by name only": town.make(ResolutionObjection, name="resident"),
    }
