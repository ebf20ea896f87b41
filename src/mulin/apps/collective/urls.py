"""URLs of collective assets."""

from __future__ import annotations

from django.urls import path

from mulin.apps.collective.desk import lists, members, overview
from mulin.apps.collective.desk.payouts import download_payout_receipts
from mulin.apps.collective.views import contracts, payouts, public

app_name = "collective"
urlpatterns = [
    path("collective/", public.list_public_account_books, name="overview"),
    path("collective/<str:number>/", public.show_public_accounts_board, name="board"),
    path("contracts/<str:number>/", contracts.show_contract, name="contract"),
    path("statements/<str:number>/", public.show_statement, name="statement"),
    path("statements/<str:number>/wall.pdf", public.download_statement_pdf, name="wall"),
    path("payouts/<str:number>/", payouts.show_payout, name="payout"),
    path("desk/collective/<str:number>/", overview.show_bookkeeping_desk, name="desk"),
    path("desk/collective/<str:number>/members/", members.list_collective_members, name="members"),
    path("desk/collective/<str:number>/contracts/", lists.list_contracts, name="contracts"),
    path("desk/collective/<str:number>/assets/", lists.list_assets, name="assets"),
    path("desk/collective/<str:number>/money/", lists.list_transactions, name="money"),
    path("desk/collective/<str:number>/statements/", lists.list_statements, name="statements"),
    path("desk/collective/<str:number>/payouts/", lists.list_payouts, name="payouts"),
    path("desk/payouts/<str:number>/sheet.pdf", download_payout_receipts, name="sheet"),
]
