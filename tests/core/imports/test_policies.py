"""Who sees and undoes an import.

The test function returns named imports, and `access_table` tries every role on each of them. The heading asks whether
the import is among those listed for a purpose (`visible:`) and whether an action on it is allowed (`may:`). Each line
below gives an import and the roles that get a yes; every other role must get a no.

STAFF are the community's `worker` and `secretary` and the sub-district's `office`. STEWARDS are the administrators.
An import is open to those who may import its kind at its place, and to its importer while they may still import that
kind somewhere. Imports lie in the community, except the two "everywhere", which cover the sub-district ("BG/").
"""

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
