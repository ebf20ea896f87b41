"""Whose session it is: the login with its person, its unit and its second factor, in one question."""

from __future__ import annotations

from django.contrib.auth.backends import ModelBackend
from django.db.models import OuterRef, QuerySet, Subquery

from mulin.core.access.models import Login, SecondFactor


def _login(key: int) -> QuerySet[Login]:
    phone = SecondFactor.objects.filter(user=OuterRef("pk"), confirmed=True).values("pk")[:1]
    rows = Login.objects.select_related("person", "resident", "group").filter(pk=key)
    return rows.annotate(factor=Subquery(phone))  # type: ignore[no-redef]  # asked already, then


class LoginBackend(ModelBackend):
    """Django's, but what every page asks of a login comes along with it."""

    def get_user(self, user_id: int) -> Login | None:
        """The login of a session, unless it was switched off."""
        login = next(iter(_login(user_id)), None)
        return login if login is not None and self.user_can_authenticate(login) else None
