"""Tables, constraints and triggers of the ledger for SQLite and PostgreSQL.

One row holds both sides of a transfer, so a half-written transfer cannot be stored.
"""

from __future__ import annotations

from mulin.canon import GENESIS

_COLUMNS = (
    ("number", "{big} PRIMARY KEY"),
    ("key", "{text} NOT NULL UNIQUE"),
    ("kind", "{text} NOT NULL"),
    ("phase", "{text} NOT NULL CHECK (phase IN ('posted', 'held', 'settled', 'voided', 'expired', 'account'))"),
    ("src", "{big} NOT NULL"),
    ("dst", "{big}"),
    ("minutes", "{big} NOT NULL"),
    ("src_seq", "{big} NOT NULL"),
    ("dst_seq", "{big}"),
    ("src_after", "{big} NOT NULL"),
    ("dst_after", "{big}"),
    ("visit", "{text}"),
    ("turn", "{big}"),
    ("helper", "{text}"),
    ("served", "{text}"),
    ("began", "{big}"),
    ("ended", "{big}"),
    ("reverses", "{big}"),
    ("settles", "{big}"),
    ("first", "{big} NOT NULL"),
    ("policy", "{text}"),
    ("made_by", "{text} NOT NULL"),
    ("approved_by", "{text} NOT NULL"),
    ("at", "{big} NOT NULL"),
    ("until", "{big}"),
    ("basis", "{text} NOT NULL"),
    ("hash", "{text} NOT NULL"),
)
_ROW_CONSTRAINTS = (
    "UNIQUE (src, src_seq)",
    "UNIQUE (dst, dst_seq)",
    "CHECK ((phase = 'account') = (dst IS NULL))",
    "CHECK ((phase = 'account') = (minutes = 0) AND minutes >= 0)",
    "CHECK (src <> dst)",
    "CHECK ((visit IS NULL) = (turn IS NULL))",
    "CHECK (kind <> 'earn' OR phase NOT IN ('posted', 'held') OR visit IS NOT NULL)",
    "CHECK ((kind = 'reversal') = (reverses IS NOT NULL))",
)
# Partial indexes, because most rows have no value and indexing nulls costs as much as any other value.
_PARTIAL_UNIQUE_INDEXES = (("reverses", "reverses"), ("settles", "settles"), ("visit", "visit, turn"))  # name, columns
_CREATE_ACCOUNT_TABLE = """CREATE TABLE {p}_account (
 id {big} PRIMARY KEY, kind {text} NOT NULL, owner {text} NOT NULL, floor {big}, ceiling {big}, pool {big},
 status {text} NOT NULL CHECK (status IN ('open', 'frozen', 'closed')), seq {big} NOT NULL, posted {big} NOT NULL,
 held_out {big} NOT NULL CHECK (held_out >= 0), held_in {big} NOT NULL CHECK (held_in >= 0),
 owed {big} NOT NULL CHECK (owed >= 0), CHECK (floor IS NULL OR posted - held_out >= floor)){storage}"""
_CREATE_HEAD_TABLE = (
    "CREATE TABLE {p}_head (id {big} PRIMARY KEY CHECK (id = 1), number {big} NOT NULL, hash {text} NOT NULL)"
)

_SQLITE_GUARDS = {
    "row_update": "BEFORE UPDATE ON {p}_row BEGIN SELECT RAISE(ABORT, '{p}_row is append-only'); END",
    "row_delete": "BEFORE DELETE ON {p}_row BEGIN SELECT RAISE(ABORT, '{p}_row is append-only'); END",
    "row_gap": "BEFORE INSERT ON {p}_row WHEN NEW.number <> (SELECT coalesce(max(number), 0) + 1 FROM {p}_row) "
    "BEGIN SELECT RAISE(ABORT, '{p}_row has no gaps'); END",
    "account_delete": "BEFORE DELETE ON {p}_account BEGIN SELECT RAISE(ABORT, '{p}_account is never deleted'); END",
    "head_delete": "BEFORE DELETE ON {p}_head BEGIN SELECT RAISE(ABORT, '{p}_head is never deleted'); END",
}


def build_create_tables_sql(dialect: str, prefix: str = "ledger") -> list[str]:
    """Return the SQL statements that create the tables `<prefix>_account`, `_row` and `_head`.

    Parameters
    ----------
    dialect : str
        `sqlite` or `postgresql`.
    prefix : str
        Of the table names; plain letters and underscores.

    Examples
    --------
    >>> len(build_create_tables_sql("sqlite"))
    9

    """
    if dialect == "sqlite":
        placeholders = {"p": prefix, "big": "integer", "text": "text", "storage": ""}
    else:
        placeholders = {"p": prefix, "big": "bigint", "text": 'text COLLATE "C"', "storage": " WITH (fillfactor = 70)"}

    columns = [f"{name} {kind.format(**placeholders)}" for name, kind in _COLUMNS]
    row_definition = ", ".join((*columns, *_ROW_CONSTRAINTS))
    unique_indexes = [
        f"CREATE UNIQUE INDEX {prefix}_row_{name} ON {prefix}_row ({indexed_columns}) WHERE {name} IS NOT NULL"
        for name, indexed_columns in _PARTIAL_UNIQUE_INDEXES
    ]
    return [
        _CREATE_ACCOUNT_TABLE.format(**placeholders),
        f"CREATE TABLE {prefix}_row ({row_definition})",
        *unique_indexes,
        f"CREATE INDEX {prefix}_row_helper ON {prefix}_row (helper, began) WHERE helper IS NOT NULL",
        f"CREATE INDEX {prefix}_row_first ON {prefix}_row (first) WHERE first <> number",
        _CREATE_HEAD_TABLE.format(**placeholders),
        f"INSERT INTO {prefix}_head (id, number, hash) VALUES (1, 0, '{GENESIS}')",  # noqa: S608 - no outside text
    ]


def build_create_triggers_sql(dialect: str, prefix: str = "ledger") -> list[str]:
    """Return the SQL statements that (re)install the triggers which make the journal append-only."""
    if dialect == "sqlite":
        statements = []
        for name, definition in _SQLITE_GUARDS.items():
            statements.append(f"DROP TRIGGER IF EXISTS {prefix}_{name}")
            statements.append(f"CREATE TRIGGER {prefix}_{name} {definition.format(p=prefix)}")
        return statements

    function_body = "$$ BEGIN RAISE EXCEPTION '% is append-only', TG_TABLE_NAME; END $$"
    statements = [f"CREATE OR REPLACE FUNCTION {prefix}_refuse() RETURNS trigger LANGUAGE plpgsql AS {function_body}"]
    for table, events in (("row", "UPDATE OR DELETE"), ("account", "DELETE"), ("head", "DELETE")):
        for name, when in (("change", events), ("truncate", "TRUNCATE")):
            trigger = f"{prefix}_{table}_{name}"
            statements += [
                f"DROP TRIGGER IF EXISTS {trigger} ON {prefix}_{table}",
                f"CREATE TRIGGER {trigger} BEFORE {when} ON {prefix}_{table} EXECUTE FUNCTION {prefix}_refuse()",
            ]

    return statements


def build_drop_triggers_sql(dialect: str, prefix: str = "ledger") -> list[str]:
    """Return the SQL statements that drop the append-only triggers, to rebuild tables or flush a test database."""
    if dialect == "sqlite":
        return [f"DROP TRIGGER IF EXISTS {prefix}_{name}" for name in _SQLITE_GUARDS]
    return [f"DROP FUNCTION IF EXISTS {prefix}_refuse() CASCADE"]
