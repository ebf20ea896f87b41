"""The wordings that are sure signs of danger, in one module for each kind of danger.

A phrase that means danger by itself goes into any "Set phrases" list of its kind. A word that needs a subject goes into
the pattern for that subject, and a new subject into its list at the top of the module. A harmless word that matches by
accident goes into `words.HARMLESS`, and a wording that only may mean danger into `hints`.
Whether a match counts is decided in `reading`.
"""
