"""URLs of the deliberation app."""

from __future__ import annotations

from django.urls import path

from mulin.apps.deliberation.desk import (
    meeting_record,
    opinions,
    resolution_list,
    room,
    sign_in_corrections,
    units,
    vote_counts,
)
from mulin.apps.deliberation.desk import resolutions as desk
from mulin.apps.deliberation.views import calendar, meetings, objections, paper, resolutions

app_name = "deliberation"
urlpatterns = [
    path("meetings/", meetings.list_public_meetings, name="meetings"),
    path("meetings/<str:number>/", meetings.show_public_meeting, name="meeting"),
    path("meetings/<str:number>/event.ics", calendar.download_meeting_ics, name="event"),
    path("meetings/<str:number>/minutes/", meetings.show_meeting_minutes, name="minutes"),
    path("meetings/<str:number>/paper/<slug:name>/", paper.show_meeting_printout, name="paper"),
    path("meetings/<str:number>/paper/<slug:name>.pdf", paper.download_meeting_printout, name="paper_pdf"),
    path("resolutions/", resolutions.list_public_resolutions, name="resolutions"),
    path("resolutions/<str:number>/", resolutions.show_public_resolution, name="resolution"),
    path("resolutions/<str:number>/object/", objections.submit_resolution_objection, name="object"),
    path("unit/invitations/<uuid:uuid>/", units.answer_meeting_invitation, name="invitation"),
    path("unit/duties/<uuid:uuid>/", units.report_duty_done, name="duty"),
    path("desk/meetings/<str:number>/count/<uuid:motion>/", vote_counts.edit_vote_count, name="count"),
    path("desk/rooms/", room.show_offline_meeting_room_page, name="room_shell"),
    path("desk/meetings/room.js", room.serve_meeting_room_service_worker, name="room_worker"),
    path("desk/meetings/<str:number>/seat/<uuid:seat>/who/", sign_in_corrections.correct_sign_in, name="wrong_seat"),
    path("desk/meetings/<str:number>/room/", room.show_meeting_room, name="room"),
    path("desk/meetings/<str:number>/room/who/", room.show_meeting_room_sync_status, name="room_who"),
    path("desk/meetings/<str:number>/room/<slug:what>/", room.submit_meeting_room_action, name="room_act"),
    path("desk/meetings/<str:number>/after/", meeting_record.serve_legacy_minutes_page, name="keep_minutes"),
    path(
        "desk/meetings/<str:number>/after/<slug:what>/",
        meeting_record.serve_legacy_minutes_page,
        name="keep_minutes_do",
    ),
    path("desk/meetings/<str:number>/opinions/", opinions.list_opinions, name="opinions"),
    path("desk/resolutions/", resolution_list.list_resolutions, name="resolutions_desk"),
    path("desk/resolutions/<str:number>/", desk.manage_resolution, name="resolution_desk"),
    path("desk/resolutions/<str:number>/<slug:what>/", desk.manage_resolution, name="resolution_do"),
]
