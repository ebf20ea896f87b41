"""Circulars (街道下发): what the office sends to its communities, and the one answer that each of them gives.

A circular is a notice, a task, a blank form or a table. The apps that own forms and tables supply them through `kinds`.
"""
