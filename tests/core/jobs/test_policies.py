"""Who sees background jobs."""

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
