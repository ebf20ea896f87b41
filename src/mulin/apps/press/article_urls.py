"""URLs of articles."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.press.desk import article_list, editor, photos, praise
from mulin.apps.press.desk import articles as desk
from mulin.apps.press.views import articles

urlpatterns: list[URLPattern] = [
    path("news/", articles.list_public_articles, name="articles"),
    path("news/board/", articles.show_notice_board, name="board"),
    path("news/feed.atom", articles.serve_article_feed, name="feed"),
    path("news/<str:number>/", articles.show_article, name="article"),
    path("news/<str:number>/wall.pdf", articles.download_article_poster, name="wall"),
    path("desk/press/", article_list.list_articles, name="desk"),
    path("desk/press/new/", editor.start_article, name="new"),
    path("desk/press/praise/<str:number>/", praise.start_praise_article, name="praise"),
    path("desk/press/<str:number>/", desk.show_article_record, name="write"),
    path("desk/press/<str:number>/do/<slug:what>/", desk.serve_article_action, name="act"),
    path("desk/press/<str:number>/correct/", editor.edit_published_article, name="correct"),
    path("desk/press/<str:number>/changes/<int:version>/", desk.show_article_changes, name="changes"),
    path("desk/press/<str:number>/photo/", photos.upload_article_photo, name="photo"),
    path("desk/press/<str:number>/photo/<int:photo>/", photos.edit_article_photo, name="cut"),
    path("desk/press/<str:number>/photo/<int:photo>/drop/", photos.confirm_photo_removal, name="drop_photo"),
]
