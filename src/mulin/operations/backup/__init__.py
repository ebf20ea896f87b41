"""Backups: backup sets, their keys files, restores and restore drills.

A set holds the database, the uploaded files and the sealed texts, each encrypted under its own key.
The keys are in a separate file that is kept only a few days, so erased texts stay erased in every
older set.
"""
