"""URLs of meetings."""

from __future__ import annotations

from django.urls import path

from mulin.core.meetings.views import agenda, invitations, listing, pasted_roll, procedures, record, roll, scheduling

app_name = "meetings"
urlpatterns = [
    path("procedures/", procedures.list_procedures_page, name="procedures"),
    path("procedures/<slug:code>/", procedures.show_procedure_detail, name="procedure"),
    path("desk/procedures/<slug:code>/", procedures.edit_procedure, name="change_procedure"),
    path("desk/procedures/<slug:code>/<str:community>/", procedures.edit_local_procedure, name="local_figures"),
    path("desk/meetings/", listing.list_meetings, name="desk"),
    path("desk/meetings/new/", scheduling.add_meeting, name="new"),
    path("desk/meetings/<str:number>/", record.show_meeting, name="keep"),
    path("desk/meetings/<str:number>/call/", scheduling.edit_meeting_schedule, name="call"),
    path("desk/meetings/<str:number>/roll/", roll.list_meeting_roll, name="roll"),
    path("desk/meetings/<str:number>/roll/paste/", pasted_roll.paste_meeting_signups, name="paste_roll"),
    path("desk/meetings/<str:number>/roll/<uuid:listed>/off/", roll.confirm_roll_removal, name="strike_off"),
    path("desk/meetings/<str:number>/roll/<uuid:listed>/name/", roll.edit_roll_name_visibility, name="publish_name"),
    path("desk/meetings/<str:number>/invitations/", invitations.add_meeting_invitation, name="invitations"),
    path("desk/meetings/<str:number>/invitations/<uuid:invited>/", invitations.record_invitation_answer, name="answer"),
    path("desk/meetings/<str:number>/posted/", agenda.edit_meeting_notice_posting, name="posted"),
    path("desk/meetings/<str:number>/items/<int:order>/material/", agenda.upload_agenda_item_material, name="material"),
    path("desk/meetings/<str:number>/items/<int:order>/", agenda.edit_agenda_item, name="correct_item"),
    path("desk/meetings/<str:number>/item/", agenda.create_agenda_item, name="item"),
    path("desk/meetings/<str:number>/cancel/", scheduling.confirm_meeting_cancellation, name="cancel"),
]
