"""Who sees background jobs.

The test returns named rows, and `access_table` checks its table against them for every role. A heading names the
questions: "visible: list" asks whether a queryset filtered for the purpose "list" keeps the row, and "may: retry"
whether that permission check passes on the row. Each line below names a row, or "any", and the roles that get a yes;
all other roles must get a no. STEWARDS are the administrators of the sub-district and of a community.
"""

from mulin.core.jobs.models import Job
from tests.access.tables import access_table


@access_table(
    Job,
    """
    visible: list read | may: read
        the worker's    worker STEWARDS
        nobody's        STEWARDS
    may: retry
        any             STEWARDS
    may: delete
        any             NOBODY
    """,
)
def test_job(town):
    return {"the worker's": town.make(Job, asked_by=town.ref("worker")), "nobody's": town.make(Job, asked_by="")}
