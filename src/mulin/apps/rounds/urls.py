"""URLs of `rounds`. The service worker's scope is everything below `desk/rounds/doors/`."""

from django.urls import path

from mulin.apps.rounds import views
from mulin.apps.rounds.desk import (
    column_editor,
    door,
    doors,
    group_link,
    importing,
    offline,
    replies,
    row_editor,
    starting,
    table,
    tables,
)

app_name = "rounds"
urlpatterns = [
    path("rounds/", views.show_own_tables, name="own"),
    path("rounds/<uuid:uuid>/", views.reply_by_card, name="reply_by_card"),
    path("rounds/link/<slug:code>/", views.reply_by_link, name="reply_by_link"),
    path("desk/rounds/", tables.list_tables, name="list"),
    path("desk/rounds/import/", importing.import_sheet, name="import"),
    path("desk/rounds/new/<slug:kind>/", starting.start_table, name="new"),
    path("desk/rounds/<uuid:uuid>/", table.show_table, name="round"),
    path("desk/rounds/<uuid:uuid>/link/", group_link.show_group_link, name="link"),
    path("desk/rounds/<uuid:uuid>/column/", column_editor.edit_column, name="column"),
    path("desk/rounds/<uuid:uuid>/row/", row_editor.edit_row, name="row"),
    path("desk/rounds/replies/<uuid:uuid>/", replies.show_reply, name="reply"),
    path("desk/rounds/doors/", doors.list_doors, name="doors"),
    path("desk/rounds/doors/<uuid:uuid>/", door.show_door, name="door"),
    path("desk/rounds/doors/pack.json", offline.download_pack, name="pack"),
    path("desk/rounds/doors/send/", offline.receive_visit, name="send"),
    path("desk/rounds/doors/who/", offline.show_signed_in_worker, name="who"),
    path("desk/rounds/doors/offline/", offline.show_offline_page, name="shell"),
    path("desk/rounds/doors/worker.js", offline.serve_service_worker, name="worker"),
]
