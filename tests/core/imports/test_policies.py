"""Who sees and undoes an import."""

from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES
from tests.access.tables import access_table


@access_table(
    Import,
    """
    visible: list read | may: read undo
        places                              secretary office STEWARDS
        units                               secretary office STEWARDS
        logins                              STEWARDS
        assets                              secretary office
        contracts                           secretary office
        stakes                              secretary office
        people                              STAFF
        helpers                             STAFF
        homes                               STAFF
        pairs                               STAFF
        facilities                          STAFF
        books                               STAFF
        voices                              STAFF
        everywhere, by the worker           worker office
        everywhere, by the former worker    office
    """,
)
def test_who_sees_and_undoes_an_import(town):
    return {
        **{kind: town.make(Import, kind=kind, by="system") for kind in IMPORT_TYPES},
        "everywhere, by the worker": town.make(Import, kind="people", place_path="BG/", by=town.ref("worker")),
        "everywhere, by the former worker": town.make(
            Import, kind="people", place_path="BG/", by=town.ref("former_worker")
        ),
    }
