"""URLs of `reports`."""

from django.urls import path

from mulin.apps.reports import views
from mulin.apps.reports.desk import (
    brief,
    brief_matters,
    communities,
    figure_rows,
    month,
    overview,
    street_map,
    topics,
    work_summary,
)

app_name = "reports"
urlpatterns = [
    path("briefs/", views.list_published_briefs, name="briefs"),
    path("briefs/<str:number>/", views.show_public_brief, name="brief"),
    path("briefs/<str:number>/rows/<slug:what>/", views.show_records_behind_brief_figure, name="brief_rows"),
    path("briefs/<str:number>/brief.pdf", views.download_brief_pdf, name="brief_pdf"),
    path("desk/briefs/", brief.list_staff_briefs, name="briefs_desk"),
    path("desk/briefs/<str:number>/", brief.show_staff_brief, name="brief_desk"),
    path("desk/briefs/<str:number>/choose/", brief_matters.select_brief_matters, name="brief_choose"),
    path("desk/briefs/<str:number>/do/<slug:what>/", brief.serve_legacy_brief_action, name="brief_do"),
    path("desk/topics/", topics.list_hot_topics, name="topics"),
    path("desk/topics/<uuid:name>/", topics.list_topic_voices, name="topic"),
    path("office/", overview.show_office_overview, name="office"),
    path("office/list/", figure_rows.redirect_to_matter_list, name="office_list"),
    path("office/community/", overview.show_community_overview, name="community"),
    path("office/communities/", communities.show_communities, name="communities"),
    path("office/communities/<slug:what>/", communities.list_records_behind_community_figure, name="communities_rows"),
    path("office/rows/<slug:what>/", figure_rows.list_records_behind_statistic, name="figure_rows"),
    path("office/office.csv", overview.download_office_figures, {"form": "csv"}, name="office_csv"),
    path("office/office.json", overview.download_office_figures, {"form": "json"}, name="office_json"),
    path("office/map/", street_map.show_street_map, name="street_map"),
    path("desk/worklog/summary/", work_summary.show_work_summary, name="summary"),
    path("office/month/", month.redirect_to_current_month, name="month_now"),
    path("office/month/<str:text>/", month.show_month_report, name="month"),
    path("office/month/<str:text>/rows/<slug:what>/", month.list_records_behind_monthly_figure, name="month_rows"),
    path("office/month/<str:text>/month.docx", month.download_month_docx, name="month_docx"),
    path("office/month/<str:text>/month.csv", month.download_month_figures, {"form": "csv"}, name="month_csv"),
    path("office/month/<str:text>/month.json", month.download_month_figures, {"form": "json"}, name="month_json"),
]
