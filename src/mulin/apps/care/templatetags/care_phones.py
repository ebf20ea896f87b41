"""The telephone numbers that care's pages may show."""

from __future__ import annotations

from django import template
from django.utils import timezone

from mulin.core.people.models import Person
from mulin.core.people.queries import get_phone_for_calls

register = template.Library()


@register.filter
def phone_for_calls(person: Person) -> str:
    """Give a person's telephone number, or "" if the person has withdrawn consent to calls."""
    return get_phone_for_calls(person, now=timezone.now())
