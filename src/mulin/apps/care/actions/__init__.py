"""Actions of care: needs, helpers, pairs, visits. Runs, emergencies and corrections write register entries.

The register cannot be erased, and who is helped, with what, and when somebody is at her door must be erasable. So pairs
and visits are rows with constraints of their own, which `mulin verify` checks; hours earned by them stand in a ledger.
"""
