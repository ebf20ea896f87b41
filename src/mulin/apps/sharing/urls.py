"""URLs of `sharing`."""

from __future__ import annotations

from django.urls import path

from mulin.apps.sharing import views
from mulin.apps.sharing.desk import boxes_and_stocktaking, catalogue, counter, loan_list, loans, station

app_name = "sharing"
urlpatterns = [
    path("borrow/", views.show_catalogue, name="catalogue"),
    path("borrow/mine/", views.list_my_loans, name="mine"),
    path("borrow/year/", views.show_lending_totals, name="fair"),
    path("borrow/<uuid:uuid>/", views.show_catalogue_item, name="item"),
    path("desk/lend/", counter.show_lending_counter, name="line"),
    path("desk/lend/open/", station.set_up_lending_station, name="open"),
    path("desk/lend/item/<uuid:uuid>/", catalogue.edit_catalogue_item, name="edit"),
    path("desk/lend/loan/<uuid:uuid>/", loans.show_loan, name="loan"),
    path("desk/lend/loan/<uuid:uuid>/photo/", loans.download_damage_photo, name="photo"),
    path("desk/lend/box/<uuid:uuid>/", boxes_and_stocktaking.show_book_box, name="box"),
    path("desk/lend/<uuid:uuid>/add/", catalogue.add_to_stock, name="add"),
    path("desk/lend/<uuid:uuid>/loans/", loan_list.list_station_loans, name="loans"),
    path("desk/lend/<uuid:uuid>/stock/", catalogue.list_station_stock, name="stock"),
    path("desk/lend/<uuid:uuid>/boxes/", boxes_and_stocktaking.list_book_boxes, name="boxes"),
    path("desk/lend/<uuid:uuid>/stocktake/", boxes_and_stocktaking.show_stocktake, name="stocktake"),
    path("desk/lend/<uuid:uuid>/rules/", station.show_station_rules, name="rules"),
    path("desk/lend/<uuid:uuid>/<slug:what>.pdf", station.download_station_pdf, name="sheet"),
]
