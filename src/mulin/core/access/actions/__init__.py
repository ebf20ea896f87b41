"""Actions on sign-in and access: logins, roles, passwords, cards, links and the access log."""

from mulin.core.access.actions.access_log import log_access, seal_access_log_hour, seal_pending_access_log
from mulin.core.access.actions.api_keys import create_api_key, revoke_api_key
from mulin.core.access.actions.cards import issue_neighbour_card, revoke_card, sign_in_by_card, unlock_card
from mulin.core.access.actions.logins import (
    create_staff_login,
    create_unit_login,
    disable_login,
    enable_login,
    link_login_to_resident,
)
from mulin.core.access.actions.passwords import issue_initial_password, set_password, sign_in_by_password
from mulin.core.access.actions.roles import grant_role, revoke_role
from mulin.core.access.actions.second_factor import (
    create_code_sheet,
    reset_second_factor,
    start_second_factor_setup,
    verify_second_factor_code,
)
from mulin.core.access.actions.sign_in_links import create_unit_sign_in_link, redeem_unit_sign_in_link
from mulin.core.access.actions.stand_ins import appoint_stand_in, end_stand_in
from mulin.core.access.sessions import sign_in_as_demo_user

__all__ = [
    "appoint_stand_in",
    "create_api_key",
    "create_code_sheet",
    "create_staff_login",
    "create_unit_login",
    "create_unit_sign_in_link",
    "disable_login",
    "enable_login",
    "end_stand_in",
    "grant_role",
    "issue_initial_password",
    "issue_neighbour_card",
    "link_login_to_resident",
    "log_access",
    "redeem_unit_sign_in_link",
    "reset_second_factor",
    "revoke_api_key",
    "revoke_card",
    "revoke_role",
    "seal_access_log_hour",
    "seal_pending_access_log",
    "set_password",
    "sign_in_as_demo_user",
    "sign_in_by_card",
    "sign_in_by_password",
    "start_second_factor_setup",
    "unlock_card",
    "verify_second_factor_code",
]
