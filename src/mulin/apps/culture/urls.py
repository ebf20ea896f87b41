"""URLs of `culture`."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.culture import association_urls, lesson_urls
from mulin.apps.culture.desk import activities as activities_desk
from mulin.apps.culture.desk import cardless_review, documents, occasions, pasted_sign_ups, sign_ups
from mulin.apps.culture.views import activities, cardless, printing

app_name = "culture"
urlpatterns: list[URLPattern] = [
    path("activities/", activities.list_activities, name="activities"),
    path("activities/<str:number>/", activities.show_activity, name="activity"),
    path("activities/<str:number>/join/", cardless.submit_cardless_sign_up, name="join"),
    path("activities/<str:number>/help/", cardless.submit_cardless_shift, name="join_shift"),
    path("activities/<str:number>/receipt/", cardless.show_sign_up_receipts, name="receipt"),
    path("activities/<str:number>/<slug:name>.pdf", printing.download_activity_poster, name="notice"),
    path("activities/<str:number>/draw.<slug:what>", activities.download_lottery_data_or_script, name="draw"),
    path("desk/activities/", activities_desk.list_managed_activities, name="desk"),
    path("desk/activities/new/", activities_desk.create_activity, name="new"),
    path("desk/activities/<str:number>/", activities_desk.manage_activity, name="keep"),
    path("desk/activities/<str:number>/<int:order>/", occasions.manage_occasion, name="occasion"),
    path("desk/activities/<str:number>/sign-ups/", sign_ups.list_activity_sign_ups, name="sign_ups"),
    path("desk/activities/<str:number>/helpers/", sign_ups.list_activity_helpers, name="helpers"),
    path(
        "desk/activities/<str:number>/sign-ups/check/", cardless_review.verify_sign_up_identities, name="check_sign_ups"
    ),
    path("desk/activities/<str:number>/sign-ups/paste/", pasted_sign_ups.paste_sign_ups, name="paste_sign_ups"),
    path("desk/activities/<str:number>/<int:order>/paste/", pasted_sign_ups.paste_sign_ups, name="paste_helpers"),
    path("desk/activities/<str:number>/<slug:name>.pdf", documents.download_activity_document, name="paper"),
    *association_urls.urlpatterns,
    *lesson_urls.urlpatterns,
]
