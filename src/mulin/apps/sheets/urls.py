"""URLs of form filling, all under one prefix, which is the path of the encryption key's cookie."""

from django.urls import path

from mulin.apps.sheets.desk import answers, collection, fill, lists

app_name = "sheets"
urlpatterns = [
    path("", lists.show_remembered_forms, name="forms"),
    path("fills/", lists.list_form_fills, name="fills"),
    path("fills/<uuid:uuid>/", fill.show_form_fill, name="fill"),
    path("fills/<uuid:uuid>/<int:number>/", fill.show_form_fill, name="other_sheet"),
    path("forms/<uuid:uuid>/again/", lists.refill_remembered_form, name="again"),
    path("people/<uuid:uuid>/", lists.list_forms_for_resident, name="for_person"),
    path("collections/", collection.redirect_to_circular, name="collections"),
    path("collections/<uuid:uuid>/", collection.redirect_to_circular, name="collection"),
    path("answers/<uuid:uuid>/", answers.serve_requested_form, name="answer"),
]
