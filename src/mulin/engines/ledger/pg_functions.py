"""The ledger's two PostgreSQL functions: one locks and loads, the other writes.

Both do one thing after another in one call. A single statement with data-modifying CTEs is never used: under
READ COMMITTED it loses updates of rows that another transaction changed while it waited.
"""

from __future__ import annotations

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.assemble import ROW_COLUMNS, build_cancelled_row_sql

# The function `<prefix>_load` is written in five steps, which `_LOAD` joins. `{p}` is the prefix of the tables.

# Step 1: lock the head, which is the number and hash of the journal's last row. `PostgresStore.load_locked` passes what
# the commands being posted need: account ids, command keys, visit ids, helpers, a Unix time and the flag `v_roles`.
# `v_ids` collects the ids of the accounts to load. It starts with those asked for, and steps 2 and 3 add to it.
_LOCK_HEAD = """
CREATE OR REPLACE FUNCTION {p}_load(v_accounts bigint[], v_keys text[], v_visits text[], v_helpers text[],
 v_since bigint, v_roles boolean) RETURNS text LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan AS $$
DECLARE
 v_ids bigint[] := v_accounts; v_numbers bigint[]; v_head json; v_known json; v_answers json; v_uses json;
 v_services json;
BEGIN
 -- Everybody who posts waits here for the one before; nothing read below can change any more.
 SELECT json_build_array(number, hash) INTO v_head FROM {p}_head FOR UPDATE;"""

# Step 2: load the earlier commands that have one of `v_keys`. A command may have written several rows, which all have
# the number of the first one in their column `first`. A row may hold (reserve) minutes without moving them; the later
# row that ends such a hold names it in `settles`. Likewise, a reversal names the row that it undoes in `reverses`.
#
# Step 2a: put the number of each command's first row in `v_numbers`. If there is none, the rest of step 2 is skipped.
_FIND_FIRST_ROWS = """
 SELECT array_agg(DISTINCT first) INTO v_numbers FROM {p}_row WHERE key = ANY(v_keys);
 IF v_numbers IS NOT NULL THEN"""

# Step 2b: widen `v_numbers` to all rows of those commands, and to the holds that they end. The index on `first` leaves
# out the first rows themselves, so those are found by `number`.
_FIND_ALL_ROWS = """
  SELECT array_agg(number) || array_agg(settles) INTO v_numbers FROM {p}_row
   WHERE number = ANY(v_numbers) OR (first = ANY(v_numbers) AND first <> number);"""

# Step 2c: load those rows into `v_known`. The same query adds their accounts, `src` and `dst`, to `v_ids`.
_LOAD_KNOWN_ROWS = """
  SELECT json_agg({row} ORDER BY number), v_ids || array_agg(src) || array_agg(dst) INTO v_known, v_ids
   FROM {p}_row WHERE number = ANY(v_numbers);"""

# Step 2d: note in `v_answers` which later rows reverse or settle one of them.
_LOAD_LATER_ROWS = """
  SELECT json_agg(json_build_array(reverses, settles, number)) INTO v_answers FROM {p}_row
   WHERE reverses = ANY(v_numbers) OR settles = ANY(v_numbers);
 END IF;"""

_LOAD_EARLIER_COMMANDS = _FIND_FIRST_ROWS + _FIND_ALL_ROWS + _LOAD_KNOWN_ROWS + _LOAD_LATER_ROWS

# Step 3: if `v_roles` is set, add the ledger's two own accounts. "issue" pays out the minutes that people earn, and
# "debt" lends the minutes that a reversal cannot get back.
_ADD_ISSUE_AND_DEBT_ACCOUNTS = """
 IF v_roles THEN
  v_ids := v_ids || ARRAY(SELECT id FROM {p}_account WHERE kind IN ('issue', 'debt'));
 END IF;"""

# Step 4: load the rows that credited a helper for a visit. `{dead}` is the condition that the row aliased as `t` was
# reversed, voided or has expired. Its visit can then be credited again, and `turn` counts these attempts from 1.
#
# - `v_uses`: every attempt to credit one of `v_visits`, and whether it is still in effect.
# - `v_services`: the credited visits of `v_helpers` that began at `v_since` or later and are still in effect.
_LOAD_CREDITED_VISITS = """
 IF cardinality(v_visits) > 0 THEN
  SELECT json_agg(json_build_array(t.visit, t.turn, NOT {dead}) ORDER BY t.visit, t.turn) INTO v_uses
   FROM {p}_row t WHERE t.visit = ANY(v_visits);
 END IF;
 IF cardinality(v_helpers) > 0 THEN
  SELECT json_agg(json_build_array(t.helper, t.number, t.served, t.began, t.ended, t.minutes, t.at) ORDER BY t.number)
   INTO v_services FROM {p}_row t WHERE t.helper = ANY(v_helpers) AND t.began >= v_since AND NOT {dead};
 END IF;"""

# Step 5: return a JSON array of six parts, of which the last four are null if nothing was found. The second part is the
# accounts, as one array per column (`{accounts}`). `a` is the accounts in `v_ids`. An account may name a `pool`, the
# shared account that takes its surplus, so `b` is `a` together with the pools that are not in it yet.
_RETURN_LOADED_PARTS = """
 RETURN json_build_array(v_head, (WITH a AS MATERIALIZED (SELECT * FROM {p}_account WHERE id = ANY(v_ids))
  SELECT json_build_array({accounts}) FROM (SELECT * FROM a UNION ALL
   SELECT * FROM {p}_account WHERE id IN (SELECT pool FROM a) AND id NOT IN (SELECT id FROM a)) b),
  v_known, v_answers, v_uses, v_services);
END $$"""

_LOAD = (
    _LOCK_HEAD + _LOAD_EARLIER_COMMANDS + _ADD_ISSUE_AND_DEBT_ACCOUNTS + _LOAD_CREDITED_VISITS + _RETURN_LOADED_PARTS
)

# `PostgresStore.flush` calls this once per post. It raises an error if a row count is not as expected.
#
# - `v_rows` are the new journal rows. For a large post it is empty, because the rows were sent beforehand by COPY.
# - `v_accounts` are the accounts that are new or have new settings, as whole rows.
# - `v_ids` to `v_owed` are parallel arrays with the figures of the other changed accounts, which is cheaper to send.
# - The head moves from the row number `v_before` to `v_number`, whose hash is `v_hash`.
#
# An account's `seq` counts the journal rows that have touched it, so every change raises it. An account is therefore
# written only if its stored `seq` is lower than the new one. If not, the figures are stale and the row count is wrong.
#
# An earlier version of the function had no parallel arrays. `CREATE OR REPLACE` would leave it in place as an overload,
# so it is dropped.
_FLUSH = """
DROP FUNCTION IF EXISTS {p}_flush({p}_row[], {p}_account[], bigint, bigint, text);
CREATE OR REPLACE FUNCTION {p}_flush(v_rows {p}_row[], v_accounts {p}_account[], v_ids bigint[], v_seq bigint[],
 v_posted bigint[], v_out bigint[], v_in bigint[], v_owed bigint[], v_before bigint, v_number bigint, v_hash text)
RETURNS void LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan AS $$
DECLARE v_count bigint;
BEGIN
 INSERT INTO {p}_row SELECT * FROM unnest(v_rows);
 SELECT count(*) INTO v_count FROM {p}_row WHERE number > v_before AND number <= v_number;  -- those copied ahead too
 IF v_count <> v_number - v_before THEN RAISE 'wrote % rows of %', v_count, v_number - v_before; END IF;
 UPDATE {p}_account a SET seq = t.seq, posted = t.posted, held_out = t.held_out, held_in = t.held_in, owed = t.owed
  FROM unnest(v_ids, v_seq, v_posted, v_out, v_in, v_owed) AS t (id, seq, posted, held_out, held_in, owed)
  WHERE a.id = t.id AND a.seq < t.seq;
 GET DIAGNOSTICS v_count = ROW_COUNT;
 IF v_count <> cardinality(v_ids) THEN RAISE 'changed % accounts of %', v_count, cardinality(v_ids); END IF;
 IF cardinality(v_accounts) > 0 THEN
  INSERT INTO {p}_account AS a SELECT * FROM unnest(v_accounts) ON CONFLICT (id) DO UPDATE SET floor = excluded.floor,
   ceiling = excluded.ceiling, pool = excluded.pool, status = excluded.status, seq = excluded.seq,
   posted = excluded.posted, held_out = excluded.held_out, held_in = excluded.held_in, owed = excluded.owed
   WHERE a.seq < excluded.seq;
  GET DIAGNOSTICS v_count = ROW_COUNT;
  IF v_count <> cardinality(v_accounts) THEN
   RAISE 'wrote % accounts of %', v_count, cardinality(v_accounts);
  END IF;
 END IF;
 UPDATE {p}_head SET number = v_number, hash = v_hash WHERE number = v_before;
 IF NOT FOUND THEN RAISE 'the head is not at %', v_before; END IF;
END $$"""


def build_pg_function_sql(prefix: str = "ledger") -> list[str]:
    """Return the SQL statements that create the functions `<prefix>_load` and `<prefix>_flush`.

    Examples
    --------
    >>> [statement.split("(")[0].split()[-1] for statement in build_pg_function_sql("bank")]
    ['bank_load', 'bank_flush']

    """
    load_sql = _LOAD.format(
        p=prefix,
        accounts=", ".join(f"array_agg({name})" for name in Account._fields),
        row=f"json_build_array({ROW_COLUMNS})",
        dead=build_cancelled_row_sql(prefix),
    )
    return [load_sql, _FLUSH.format(p=prefix)]
