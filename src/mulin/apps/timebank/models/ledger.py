"""Django's read-only view of the ledger tables, which only the ledger engine creates and writes."""

from __future__ import annotations

from django.db import models


class Account(models.Model):
    """A ledger account with its balance in minutes; `owner` is a reference, never a name."""

    id = models.BigIntegerField(primary_key=True)
    kind = models.TextField()
    owner = models.TextField()
    floor = models.BigIntegerField(null=True)  # the lowest balance allowed
    ceiling = models.BigIntegerField(null=True)  # the highest balance allowed
    pool = models.BigIntegerField(null=True)
    status = models.TextField()
    seq = models.BigIntegerField()
    posted = models.BigIntegerField()  # the balance
    held_out = models.BigIntegerField()  # minutes on hold that would leave
    held_in = models.BigIntegerField()  # minutes on hold that would arrive
    owed = models.BigIntegerField()  # the debt left by a correction


class Posting(models.Model):
    """One row of the ledger: both sides of a transfer, hash-chained to the row before."""

    number = models.BigIntegerField(primary_key=True)
    key = models.TextField(unique=True)
    kind = models.TextField()
    phase = models.TextField()
    src = models.BigIntegerField()
    dst = models.BigIntegerField(null=True)
    minutes = models.BigIntegerField()
    src_seq = models.BigIntegerField()
    dst_seq = models.BigIntegerField(null=True)
    src_after = models.BigIntegerField()  # the source's balance after this row
    dst_after = models.BigIntegerField(null=True)  # the destination's balance after this row
    visit = models.TextField(null=True)  # noqa: DJ001 - the engine tells nothing from empty
    turn = models.BigIntegerField(null=True)
    helper = models.TextField(null=True)  # noqa: DJ001
    served = models.TextField(null=True)  # noqa: DJ001
    began = models.BigIntegerField(null=True)
    ended = models.BigIntegerField(null=True)
    reverses = models.BigIntegerField(null=True, unique=True)  # the number of the row that this one reverses
    settles = models.BigIntegerField(null=True, unique=True)  # the number of the held row that this one decides
    first = models.BigIntegerField()
    policy = models.TextField(null=True)  # noqa: DJ001
    made_by = models.TextField()
    approved_by = models.TextField()
    at = models.BigIntegerField()  # Unix seconds, like `began` and `ended`
    until = models.BigIntegerField(null=True)
    basis = models.TextField()
    hash = models.TextField()

    class Meta:
        db_table = "timebank_row"


class Head(models.Model):
    """The number and hash of the ledger's last row."""

    id = models.BigIntegerField(primary_key=True)
    number = models.BigIntegerField()
    hash = models.TextField()
