"""URLs of the portal."""

from __future__ import annotations

from django.urls import path, re_path

from mulin.portal import (
    archives,
    calendar,
    distances,
    gallery,
    group_posts,
    groups,
    home,
    list_exports,
    meeting_report,
    my_page,
    my_year,
    navigation,
    offices,
    preferences,
    service_list,
    sitemaps,
    takedowns,
)
from mulin.portal.full_export import views as full_export
from mulin.portal.grids import views as grids
from mulin.portal.places.views import show_place_changes
from mulin.portal.population import views as population
from mulin.portal.practices.views import show_feature_switches, submit_feature_request

urlpatterns = [
    path("community/<slug:code>/", home.show_community_home, name="community"),
    path("mine/", my_page.show_my_page, name="mine"),
    path("services/", service_list.list_services, name="services"),
    path("place/<uuid:uuid>/", home.set_own_place, name="set-place"),
    path("calendar/", calendar.show_month_calendar, name="calendar"),
    path("calendar.ics", calendar.serve_calendar_feed, name="calendar-feed"),
    path("distances/", distances.show_indicator_overview, name="distances"),
    path("distances.pdf", distances.download_indicator_poster, name="distances-pdf"),
    path("distances/<slug:key>/", distances.show_indicator_detail, name="distance"),
    path("distances/<slug:key>/rows/", distances.list_indicator_observations, name="distance-rows"),
    path("post/<str:number>/", group_posts.show_wechat_group_posts, name="group-post"),
    path("post/<str:number>/<slug:name>.png", group_posts.serve_wechat_post_picture, name="group-picture"),
    path("news.atom", sitemaps.serve_news_feed, name="news"),
    path("robots.txt", sitemaps.serve_robots_txt, name="robots"),
    path("sitemap.xml", sitemaps.serve_sitemap, name="sitemap"),
    re_path(r"^size/(?P<value>m|l|xl)/$", preferences.set_text_size, name="set-size"),
    re_path(r"^language/(?P<value>zh-hans|en)/$", preferences.set_language, name="set-language"),
    path("desk/exports/all/", full_export.edit_full_export, name="full_export"),
    path("desk/exports/all/<uuid:job>/", full_export.download_full_export, name="full_export_file"),
    path("desk/exports/<uuid:job>/", list_exports.download_list_export, name="list_export"),
    path("desk/menu/", navigation.show_full_menu, name="menu"),
    path("desk/menu/counts/", navigation.serve_menu_task_counts, name="menu-counts"),
    path("desk/practices/", show_feature_switches, name="practices"),
    path("desk/practices/request/", submit_feature_request, name="practice-request"),
    path("desk/people/population/", population.show_population_change, name="population"),
    path("desk/grids/", grids.list_grids_with_counts, name="grids"),
    path("desk/grids/new/", grids.create_grid, name="grid-new"),
    path("desk/grids/<uuid:uuid>/", grids.show_grid, name="grid"),
    path("desk/places/<uuid:uuid>/changes/", show_place_changes, name="place-changes"),
    path("desk/groups/", groups.list_organisations, name="groups"),
    path("desk/groups/new/", groups.add_organisation, name="group-new"),
    path("desk/groups/<uuid:group>/", groups.show_organisation, name="group"),
    path("desk/groups/<uuid:group>/end/", groups.dissolve_organisation, name="group-end"),
    path("desk/groups/<uuid:group>/offices/", offices.list_organisation_office_holders, name="offices"),
    path("desk/offices/<uuid:office>/end/", offices.end_term_of_office, name="office-end"),
    path("office/meetings/", meeting_report.show_yearly_meeting_report, name="talks"),
    path("office/meetings/<slug:what>/", meeting_report.list_items_behind_meeting_statistic, name="talk-rows"),
    path("me/year/", my_year.show_my_yearly_summary, name="my-year"),
    path("me/year.pdf", my_year.download_my_yearly_summary, name="my-year-pdf"),
    path("desk/year/<uuid:uuid>.pdf", my_year.print_resident_yearly_summary, name="year-for-her"),
    path("desk/archives/", archives.list_archive_classes, name="archives"),
    path("desk/archives/<str:name>/", archives.show_archive_class, name="archives-class"),
    path("desk/archives/list/<uuid:uuid>/", archives.show_archive_disposal_list, name="archives-list"),
    path("desk/takedown/", takedowns.edit_directory_texts, name="takedown-directories"),
    path("desk/takedown/<str:number>/", takedowns.edit_public_texts, name="takedown"),
    path("gallery/", gallery.show_component_gallery, name="gallery"),
]
