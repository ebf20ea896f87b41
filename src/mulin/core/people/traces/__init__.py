"""Traces of a person: names, telephone and identity numbers in any text column, which an erasure must account for.

`terms` says what to look for, `scanning` finds it, and `rows` tells whose each row is and who may read it. `plan`
decides what becomes of each trace, `removal` carries that out, and `catalogue` has the words and rules for the tables.
`copying` offers some traces for the person's copy of their data.
"""
