"""The authentication backend: loads the login with its person, unit and second factor in one query."""

from __future__ import annotations

from django.contrib.auth.backends import ModelBackend
from django.db.models import OuterRef, Subquery

from mulin.core.access.models import Login, SecondFactor

_CONFIRMED_DEVICE = SecondFactor.objects.filter(user=OuterRef("pk"), confirmed=True).values("pk")[:1]
_COLUMNS = (  # all of the login's columns; of related rows, only those that a `Viewer` needs
    *(field.name for field in Login._meta.fields),
    *(f"{row}__{column}" for row in ("person", "resident", "group") for column in ("uuid", "place_path")),
    *("person__merged_into", "resident__merged_into", "person__guest", "resident__guest"),
)
_ROWS = Login.objects.select_related("person", "resident", "group").only(*_COLUMNS)
_LOGINS = _ROWS.annotate(factor=Subquery(_CONFIRMED_DEVICE))  # type: ignore[no-redef]  # preloads `Login.factor`


class LoginBackend(ModelBackend):
    """Django's model backend, extended to load in one query what every page needs of a login."""

    def get_user(self, user_id: int) -> Login | None:
        """Return a session's login, or None if it is disabled."""
        login = next(iter(_LOGINS.filter(pk=user_id)), None)  # unlike `first()`, this adds no ORDER BY
        if login is None or not self.user_can_authenticate(login):
            return None
        return login
