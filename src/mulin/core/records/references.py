"""Finding the rows that other rows refer to, so that only unused ones are removed as mistakes."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from django.db.models import CASCADE, ForeignObjectRel, Model, Q


def find_referenced_rows(rows: Sequence[Model], *, but: Collection[str] = ()) -> dict[int, str]:
    """Return, by primary key, the rows that a foreign key points to, with the first referring model's label.

    `but` names models that do not count. Nor does a model with `is_history`, which only says what once was. Nor do
    the rows that match a model's `derived_when`: nobody entered them, and they are deleted with what they refer to.
    """
    if not rows:
        return {}

    keys = [row.pk for row in rows]
    referrers = dict[int, str]()
    for relation in rows[0]._meta.get_fields(include_hidden=True):
        # A many-to-many relation is covered by the hidden foreign key of its through table.
        if not isinstance(relation, ForeignObjectRel) or relation.many_to_many:
            continue

        model = relation.field.model
        name = relation.field.name
        if model._meta.label in but or getattr(model, "is_history", False):
            continue

        referring_rows = model._base_manager.filter(**{f"{name}__in": keys})
        if relation.on_delete is CASCADE:
            referring_rows = referring_rows.exclude(getattr(model, "derived_when", Q()))
        for key in referring_rows.values_list(name, flat=True).distinct():
            referrers.setdefault(key, model._meta.label)
    return referrers
