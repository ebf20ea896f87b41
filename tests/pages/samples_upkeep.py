"""The operator's page."""

from __future__ import annotations

from tests.pages.samples import page
from tests.pages.samples_access import as_steward

page("upkeep", sign_in=as_steward, desk=True)
page("upkeep", query="?state=failed", sign_in=as_steward, desk=True)
page("upkeep-channels", sign_in=as_steward, desk=True)
page("upkeep-channel", lambda: {"channel": "sms"}, query="?do=set", sign_in=as_steward, desk=True)
page("upkeep-channel", lambda: {"channel": "sms"}, sign_in=as_steward, desk=True)
page("upkeep-channel", lambda: {"channel": "speech"}, query="?do=set", sign_in=as_steward, desk=True)
page("upkeep-channel", lambda: {"channel": "speech"}, sign_in=as_steward, desk=True)
