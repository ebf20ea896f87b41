"""URLs for signing in, one's own data, cards, data requests and account administration."""

from __future__ import annotations

from django.urls import path

from mulin.core.access.views import (
    account_list,
    accounts,
    api_keys,
    counter,
    data_requests,
    history,
    initial_passwords,
    my_account,
    my_data,
    saved_views,
    second_factor,
    sign_in,
    stand_ins,
    token_sign_in,
    wrong_person,
)

app_name = "access"
urlpatterns = [
    path("in/", sign_in.show_sign_in_options, name="door"),
    path("in/staff/", sign_in.sign_in_with_password, {"kind": "staff"}, name="staff"),
    path("in/unit/", sign_in.sign_in_with_password, {"kind": "unit"}, name="unit"),
    path("in/new-password/", sign_in.replace_initial_password, name="new_password"),
    path("in/second/", second_factor.ask_second_factor_code, name="second"),
    path("in/verification/", second_factor.manage_second_factor, name="verification"),
    path("in/verification/sheet/", second_factor.confirm_new_code_sheet, name="code_sheet"),
    path("in/out/", sign_in.sign_out, name="sign_out"),
    path("in/password/", sign_in.change_password, name="change_password"),
    path("in/link/", token_sign_in.sign_in_with_link, name="link"),
    path("in/looks/", my_account.show_my_access_log, name="looks"),
    path("in/looks/sheet.pdf", my_account.download_my_access_log, name="looks_sheet"),
    path("in/away/", stand_ins.list_stand_ins, name="away"),
    path("in/away/<uuid:grant>/end/", stand_ins.end_stand_in_early, name="back"),
    path("desk/people/<uuid:uuid>/looks.pdf", my_account.download_resident_access_log, name="looks_sheet_for"),
    path("me/", my_data.show_my_data, name="me"),
    path("me/copy.pdf", my_data.download_my_data, {"form": "pdf"}, name="my_copy_pdf"),
    path("me/copy.json", my_data.download_my_data, {"form": "json"}, name="my_copy_json"),
    path("me/withdraw/", my_data.withdraw_my_consent, name="my_withdraw"),
    path("me/ask/<slug:what>/", my_data.request_correction_or_erasure, name="my_ask"),
    path("me/part/<slug:name>/", my_data.show_my_data_section, name="my_part"),
    path("card/", token_sign_in.sign_in_with_card, name="card"),
    path("desk/consents/<uuid:uuid>/who/", wrong_person.reassign_consent_to_right_person, name="wrong_consent"),
    path("desk/people/<uuid:uuid>/dealings/", history.redirect_to_person_timeline, name="dealings"),
    path("desk/people/<uuid:uuid>/rights/", data_requests.add_data_request, name="rights"),
    path("desk/rights/", data_requests.show_data_request_list, name="requests"),
    path("desk/rights/<uuid:uuid>/", data_requests.show_data_request, name="request"),
    path("desk/rights/<uuid:uuid>/copy/", data_requests.download_personal_data_copy, name="copy"),
    path(
        "desk/rights/<uuid:uuid>/copy.pdf", data_requests.download_personal_data_copy, {"form": "pdf"}, name="copy_pdf"
    ),
    path(
        "desk/rights/<uuid:uuid>/copy.json",
        data_requests.download_personal_data_copy,
        {"form": "json"},
        name="copy_json",
    ),
    path("desk/rights/<uuid:uuid>/answer.pdf", data_requests.download_data_request_answer, name="answer_pdf"),
    path("desk/rights/<uuid:uuid>/<slug:what>/", data_requests.serve_data_request_action, name="answer"),
    path("desk/cards/<uuid:person>/", counter.issue_and_print_sign_in_card, name="cards"),
    path("desk/card/<uuid:card>/card.pdf", counter.download_card_pdf, {"what": "card"}, name="card_pdf"),
    path("desk/card/<uuid:card>/letter.pdf", counter.download_card_pdf, {"what": "letter"}, name="letter_pdf"),
    path("desk/card/<uuid:card>/revoke/", counter.revoke_or_unlock_card, {"what": "revoke"}, name="revoke_card"),
    path("desk/card/<uuid:card>/unlock/", counter.revoke_or_unlock_card, {"what": "unlock"}, name="unlock_card"),
    path("desk/unit-link/<uuid:group>/", counter.issue_unit_sign_in_link, name="unit_link"),
    path("desk/logins/", account_list.list_accounts, name="logins"),
    path("desk/logins/slips/", initial_passwords.print_initial_passwords, name="slips"),
    path("desk/logins/new/staff/", account_list.create_account, {"kind": "staff"}, name="new_staff"),
    path("desk/logins/new/unit/", account_list.create_account, {"kind": "unit"}, name="new_unit"),
    path("desk/logins/<uuid:login>/", accounts.show_account, name="login"),
    path(
        "desk/logins/<uuid:login>/first-password/",
        accounts.post_account_action,
        {"what": "password"},
        name="first_password",
    ),
    path("desk/logins/<uuid:login>/disable/", accounts.post_account_action, {"what": "disable"}, name="disable"),
    path("desk/logins/<uuid:login>/enable/", accounts.post_account_action, {"what": "enable"}, name="enable"),
    path(
        "desk/logins/<uuid:login>/reset-second/", accounts.post_account_action, {"what": "reset"}, name="reset_second"
    ),
    path("desk/views/", saved_views.save_or_delete_list_view, name="saved_views"),
    path("desk/keys/", api_keys.list_api_keys, name="keys"),
    path("desk/keys/<uuid:key>/revoke/", api_keys.confirm_api_key_revocation, name="revoke_key"),
    path("desk/grants/<uuid:grant>/end/", accounts.revoke_role_grant, name="end_role"),
]
