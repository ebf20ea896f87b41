"""URLs of the newspaper."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.press.desk import issues as desk
from mulin.apps.press.desk import permits
from mulin.apps.press.views import issues

urlpatterns: list[URLPattern] = [
    path("newspaper/", issues.show_newspaper_archive, name="issues"),
    path("newspaper/feed.atom", issues.serve_newspaper_feed, name="issues_feed"),
    path("newspaper/<slug:code>/<int:number>/", issues.show_newspaper_issue, name="issue"),
    path("newspaper/<slug:code>/<int:number>/<int:sheet>.jpg", issues.serve_issue_page_image, name="issue_picture"),
    path(
        "newspaper/<slug:code>/<int:number>/aloud.txt",
        issues.serve_issue_as_text,
        {"kind": "aloud"},
        name="issue_aloud",
    ),
    path(
        "newspaper/<slug:code>/<int:number>/letter.txt",
        issues.serve_issue_as_text,
        {"kind": "letter"},
        name="issue_letter",
    ),
    path("newspaper/<slug:code>/<int:number>/letter.eml", issues.download_issue_email, name="issue_mail"),
    path("desk/newspaper/", desk.list_staff_newspaper_issues, name="issues_desk"),
    path("desk/newspaper/permits/", permits.list_printing_permits, name="permits"),
    path("desk/newspaper/permits/<uuid:uuid>/retire/", permits.confirm_permit_retirement, name="retire_permit"),
    path("desk/newspaper/new/", desk.start_newspaper_issue, name="issue_new"),
    path("desk/newspaper/<uuid:uuid>/", desk.show_issue_record, name="issue_desk"),
    path("desk/newspaper/<uuid:uuid>/<int:number>.jpg", desk.show_proof_page_image, name="issue_desk_picture"),
    path("desk/newspaper/<uuid:uuid>/piece/<uuid:slot>/", desk.edit_newspaper_piece, name="issue_slot"),
    path("desk/newspaper/<uuid:uuid>/<slug:what>/", desk.serve_issue_action, name="issue_act"),
]
