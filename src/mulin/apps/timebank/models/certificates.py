"""Certificates of hours, which are rows of core's `Proof`; this module adds the labels of the services."""

from __future__ import annotations

from mulin.apps.timebank.models.helps import Service
from mulin.core.people.models import Proof, register_service_labels

__all__ = ["Proof"]

register_service_labels(Service.choices)
