"""A district's overview of its sub-districts, called streets in the code (区级汇总); see docs/district.md.

`street/` is what every installation offers to its district. The rest runs only where `MULIN_DISTRICT` is set.
"""
