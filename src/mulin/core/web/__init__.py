"""Helpers for views: page access, refusals on forms, the staff menu, charts and offline pages."""
