"""The routes that take a form and through which the walk stores nothing, by the reason."""

from __future__ import annotations

# These write no row, except of the session or of who looked.
STORE_NOTHING = {
    "it answers with a paper, a hidden number or suggestions": (
        "access:card_pdf access:letter_pdf diary:about people:reveal_number sharing:stock voice:alike voice:desk_alike"
    ),
    "it only begins or ends a session, or leads to another page": (
        "access:sign_out access:staff access:unit surveys:new_stack voice:job_code voice:new_stack voice:slip_clear"
        " voice:slip_door mine sheets:collection sheets:collections"
    ),
    "it deletes an uploaded file": "imports:drop",
    "it is a sample or a dry run": (
        "gallery voice:open311_test_requests voice:open311_test_requests_json voice:open311_test_requests_xml"
    ),
}

UNREACHED = {
    "a released address, to which no page posts any more": (
        "care:asks deliberation:keep_minutes deliberation:keep_minutes_do people:called"
        " people:mark_kinds people:past_call voice:me_too"
    ),
    "only a script or another program posts to it": (
        "culture:lesson_piece diary:note_send diary:send district:offers rounds:send voice:open311_requests"
        " voice:open311_requests_json voice:open311_requests_xml voice:wechat_messages"
    ),
    "it is never pressed, because it calls another server or changes the machine": (
        "checklist:check_key checklist:network checklist:second_place confirm-date district:streets upkeep-channel"
    ),
    "it needs another installation: the demo, a district's, a new one, or one with WeChat": (
        "demo-step tour tour-fill tour-tamper district:card first-steward notifications:wechat voice:wechat"
    ),
    "it needs a secret from outside the page: a one-time code, a link or a questionnaire's code": (
        "access:code_sheet notifications:message recover-admin surveys:answer"
    ),
    "it stores, but the sample names a list that its visitor may not open afterwards": "access:saved_views",
    "the samples' rows refuse every value that is tried": (
        "care:wrong_person deliberation:count deliberation:wrong_seat imports:contracts imports:facilities"
        " imports:pairs meetings:invitations nearby:study_agenda sharing:line sharing:loans voice:sheets"
    ),
    "no sample is in the state in which its form is offered": (
        "archives-class deliberation:opinions practice-request surveys:doors timebank:clearings"
        " voice:danger voice:disagree voice:go_back voice:known voice:recognise voice:unjudge"
    ),
}


def list_routes(routes_by_reason: dict[str, str]) -> set[str]:
    return {route for routes in routes_by_reason.values() for route in routes.split()}
