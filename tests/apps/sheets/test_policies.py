"""Who sees remembered forms, fills and collections.

A `Fill` is one filling-in of a form, and a `RememberedForm` a form's saved setup. A `Collection` is a form that the
office sends to the communities, and an `Answer` is one community's reply to it.

The test functions hold no assertions: each creates rows and returns them by name. `access_table` then puts every
question of its table about every row to each role of `town`. A heading asks questions; each line under it names a row,
or "any other" for the rest, and then exactly the roles that must get a yes.

    visible: list read    Does `gate.filter_visible` keep the row, for the purpose "list" and for "read"?
    may: change           Does `gate.has_permission` allow the viewer to "change" the row?

A bar joins headings that have the same answers. Rows lie "here", in the community of `worker` and `secretary`, unless
they are put `there`, where `other_worker` and `other_secretary` work. `office` serves the whole street.
"""

from mulin.apps.sheets.models import Fill, RememberedForm
from tests.access.tables import access_table
from tests.access.town import NOW


@access_table(
    RememberedForm,
    """
    visible: list read | may: read
        saved by the worker     worker secretary other_worker other_secretary office
    may: forget
        saved by the worker     worker office
    """,
)
def test_all_staff_read_a_remembered_form_but_only_its_saver_and_the_office_forget_it(town):
    return {"saved by the worker": town.make(RememberedForm, saved_by=town.ref("worker"))}


@access_table(
    Fill,
    """
    visible: list read | may: read
        draft                   worker
        done                    worker secretary office
        by a former worker      NOBODY
    may: change
        by a former worker      NOBODY
        any other               worker
    """,
)
def test_a_fill_is_private_until_it_is_done_and_is_changed_only_by_its_maker(town):
    return {
        "draft": town.make(Fill, made_by=town.ref("worker")),
        "done": town.make(Fill, made_by=town.ref("worker"), done_at=NOW),
        "by a former worker": town.make(Fill, made_by=town.ref("former_worker")),
    }
