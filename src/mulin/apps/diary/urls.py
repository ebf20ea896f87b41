"""URLs of the diary, all below one prefix, which is the scope of its service worker."""

from django.urls import path

from mulin.apps.diary.desk import entries, entry, handover, offline_sync, printing, quick_notes

app_name = "diary"
urlpatterns = [
    path("", entries.list_diary_entries, name="diary"),
    path("write/", quick_notes.write_note, name="write"),
    path("note/", quick_notes.take_quick_note, name="note"),
    path("note/send/", quick_notes.receive_quick_note, name="note_send"),
    path("note/offline/", offline_sync.show_offline_diary_page, name="note_shell"),
    path("note/worker.js", offline_sync.serve_diary_service_worker, name="note_worker"),
    path("photo/<uuid:uuid>/", entry.show_diary_photo, name="photo"),
    path("recording/<uuid:uuid>/", entry.play_diary_recording, name="recording"),
    path("shared/", entries.list_shared_notes, name="shared"),
    path("due/", entries.list_diary_follow_ups, name="due"),
    path("who/", offline_sync.show_signed_in_worker, name="who"),
    path("send/", quick_notes.receive_quick_note, name="send"),
    path("offline/", offline_sync.show_offline_diary_page, name="shell"),
    path("worker.js", offline_sync.serve_diary_service_worker, name="worker"),
    path("hand-over/", handover.list_diary_handovers, name="handover"),
    path("hand-over/<uuid:uuid>/back/", handover.withdraw_diary_handover, name="back"),
    path("of/<uuid:uuid>/", handover.show_handed_over_diary, name="handed"),
    path("of/<uuid:uuid>/volume/<int:year>/", printing.download_diary_volume, name="volume_of"),
    path("of/<uuid:uuid>/volume/<int:year>/<int:part>/", printing.download_diary_volume, name="part_of"),
    path("volume/<int:year>/", printing.download_diary_volume, name="volume"),
    path("volume/<int:year>/<int:part>/", printing.download_diary_volume, name="part"),
    path("about/<uuid:uuid>/", printing.list_diary_entries_about_person, name="about"),
    path("<uuid:uuid>/", entry.show_diary_entry, name="entry"),
    path("<uuid:uuid>/done/", entry.submit_diary_item_done, name="followed"),
    path("<uuid:uuid>/done/<uuid:thing>/", entry.submit_diary_item_done, name="done"),
    path("<uuid:uuid>/<slug:what>/", entry.show_diary_entry, name="do"),
]
