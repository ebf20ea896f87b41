"""URLs of the newspaper."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.press.desk import issues as desk
from mulin.apps.press.desk import permits
from mulin.apps.press.views import issues

urlpatterns: list[URLPattern] = [
    path("newspaper/", issues.issues, name="issues"),
    path("newspaper/feed.atom", issues.feed, name="issues_feed"),
    path("newspaper/<slug:code>/<int:number>/", issues.issue, name="issue"),
    path("newspaper/<slug:code>/<int:number>/<int:sheet>.jpg", issues.picture, name="issue_picture"),
    path("newspaper/<slug:code>/<int:number>/aloud.txt", issues.text, {"kind": "aloud"}, name="issue_aloud"),
    path("newspaper/<slug:code>/<int:number>/letter.txt", issues.text, {"kind": "letter"}, name="issue_letter"),
    path("newspaper/<slug:code>/<int:number>/letter.eml", issues.mail, name="issue_mail"),
    path("desk/newspaper/", desk.issues, name="issues_desk"),
    path("desk/newspaper/permits/", permits.permits, name="permits"),
    path("desk/newspaper/permits/<uuid:uuid>/retire/", permits.retire, name="retire_permit"),
    path("desk/newspaper/new/", desk.begin, name="issue_new"),
    path("desk/newspaper/<uuid:uuid>/", desk.issue, name="issue_desk"),
    path("desk/newspaper/<uuid:uuid>/<int:number>.jpg", desk.picture, name="issue_desk_picture"),
    path("desk/newspaper/<uuid:uuid>/piece/<uuid:slot>/", desk.slot, name="issue_slot"),
    path("desk/newspaper/<uuid:uuid>/<slug:what>/", desk.act, name="issue_act"),
]
