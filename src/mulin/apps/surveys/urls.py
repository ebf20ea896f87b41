"""URLs of `surveys`."""

from django.urls import path

from mulin.apps.surveys import views
from mulin.apps.surveys.desk import comments, fieldwork, paper_entry, sample, surveys

app_name = "surveys"
urlpatterns = [
    path("surveys/", views.list_public_surveys, name="list"),
    path("survey/<str:number>/", views.show_public_survey, name="survey"),
    path("survey/<str:number>/answer/", views.answer_survey_online, name="answer"),
    path("survey/<str:number>/open/", views.answer_survey_online, {"coded": False}, name="open"),
    path("survey/<str:number>/results.pdf", views.download_results_poster, name="notice"),
    path("desk/survey/<str:number>/change/", surveys.edit_survey, name="change"),
    path("desk/survey/<str:number>/sample/", sample.show_survey_sample, name="sample"),
    path("desk/survey/<str:number>/doors/", fieldwork.list_sampled_households, name="doors"),
    path("desk/survey/<str:number>/forms/", fieldwork.print_survey_forms, name="forms"),
    path("desk/survey/<str:number>/words/", comments.list_survey_comments, name="words"),
    path("desk/survey/<str:number>/answers.csv", sample.download_results_csv, name="csv"),
    path("desk/survey/<str:number>/codebook.md", sample.download_results_codebook, name="codebook"),
    path("desk/surveys/", surveys.list_staff_surveys, name="list_desk"),
    path("desk/survey/<str:number>/", surveys.show_survey_record, name="desk"),
    path("desk/survey/<str:number>/preview/", surveys.preview_survey_results, name="preview"),
    path("desk/survey/<str:number>/do/<slug:what>/", surveys.serve_survey_action, name="do"),
    path("desk/survey/<str:number>/stack/", paper_entry.start_paper_questionnaire_batch, name="new_stack"),
    path("desk/survey/<str:number>/stack/<uuid:stack>/", paper_entry.enter_paper_questionnaires, name="stack"),
]
