"""Migrations in a third of the time, for the tests that run hundreds of them over and over.

After each step Django builds the changed model anew, and with it every model that is one or two relations away: about
a hundred, as most point to a place or a person. A step's SQL needs only the changed one. Python steps are not affected,
because Django builds all models again before one runs.

A process migrates in this way if its environment has `QUICK`. Every migration also runs without it, on SQLite, and in
`make soak` on PostgreSQL too. A quick upgrade must end with the same tables as a new installation
(`tests/promises/test_installations.py`).
"""

from __future__ import annotations

from django.db.migrations.state import ProjectState

QUICK = {"MULIN_TEST_QUICK_MIGRATIONS": "1"}  # read by children/sitecustomize.py


def _rebuild_one_model(state: ProjectState, app_label: str, model_name: str, **_options: object) -> None:
    state.is_delayed = True  # Django's own word for "related models may be out of date"
    if "apps" in vars(state):
        state.apps.unregister_model(app_label, model_name)
        state.apps.render_multiple([state.models[app_label, model_name]])


def rebuild_only_changed_models() -> None:
    """Make every migration of this process skip the related models."""
    ProjectState.reload_model = _rebuild_one_model
