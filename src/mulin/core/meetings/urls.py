"""URLs of meetings."""

from __future__ import annotations

from django.urls import path

from mulin.core.meetings.views import desk, preparing, procedures

app_name = "meetings"
urlpatterns = [
    path("procedures/", procedures.procedures, name="procedures"),
    path("procedures/<slug:code>/", procedures.procedure, name="procedure"),
    path("desk/procedures/<slug:code>/", procedures.change, name="change_procedure"),
    path("desk/procedures/<slug:code>/<str:community>/", procedures.differ, name="local_figures"),
    path("desk/meetings/", desk.meetings, name="desk"),
    path("desk/meetings/new/", desk.new, name="new"),
    path("desk/meetings/<str:number>/", desk.keep, name="keep"),
    path("desk/meetings/<str:number>/call/", desk.call, name="call"),
    path("desk/meetings/<str:number>/roll/", preparing.roll, name="roll"),
    path("desk/meetings/<str:number>/roll/<uuid:listed>/off/", preparing.strike_off, name="strike_off"),
    path("desk/meetings/<str:number>/roll/<uuid:listed>/name/", preparing.publish_name, name="publish_name"),
    path("desk/meetings/<str:number>/invitations/", preparing.invitations, name="invitations"),
    path("desk/meetings/<str:number>/invitations/<uuid:invited>/", preparing.answer, name="answer"),
    path("desk/meetings/<str:number>/posted/", preparing.posted, name="posted"),
    path("desk/meetings/<str:number>/items/<int:order>/material/", preparing.material, name="material"),
    path("desk/meetings/<str:number>/items/<int:order>/", preparing.correct_item, name="correct_item"),
    path("desk/meetings/<str:number>/item/", desk.item, name="item"),
    path("desk/meetings/<str:number>/cancel/", desk.cancel, name="cancel"),
]
