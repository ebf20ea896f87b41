"""URLs of `timebank`."""

from __future__ import annotations

from django.urls import path

from mulin.apps.timebank.desk import (
    accounts,
    applications,
    goods,
    help_list,
    helps,
    rules,
    settlements,
    teams,
    volunteer_system,
)
from mulin.apps.timebank.views import card, card_uses, public, skills

app_name = "timebank"
urlpatterns = [
    path("hours/", public.show_timebank_overview, name="bank"),
    path("hours/year.pdf", public.download_yearly_hours_poster, name="bank_pdf"),
    path("hours/proof/", public.check_printed_certificate, name="proof"),
    path("hours/proof/<uuid:uuid>.pdf", public.download_hours_certificate, name="proof_pdf"),
    path("hours/skills/", skills.list_skills, name="skills"),
    path("hours/skills/<uuid:uuid>/", skills.show_skill, name="skill"),
    path("hours/mine/", card.show_own_card, name="mine"),
    path("hours/mine.pdf", card.download_own_statement, name="mine_pdf"),
    path("hours/mine/proof/", card.request_hours_certificate, name="certify"),
    path("hours/mine/use/<slug:what>/", card_uses.use_own_timebank_hours, name="use"),
    path("hours/mine/<uuid:uuid>/", card.show_own_help_record, name="own_help"),
    path("hours/card/<int:number>/", card_uses.redirect_scanned_timebank_card, name="card_door"),
    path("desk/hours/", help_list.list_help_records, name="desk"),
    path("desk/hours/plan/", help_list.schedule_help_session, name="plan"),
    path("desk/hours/national/", volunteer_system.list_unreported_hours, name="report"),
    path("desk/hours/rules/", rules.manage_timebank_rule_sets, name="rules"),
    path("desk/hours/goods/", goods.list_goods, name="goods"),
    path("desk/hours/teams/", teams.list_volunteer_teams, name="teams"),
    path("desk/hours/teams/<uuid:uuid>/", teams.list_team_members, name="team"),
    path("desk/hours/teams/<uuid:uuid>.pdf", teams.download_team_roster, name="team_pdf"),
    path("desk/hours/card/", accounts.list_time_bank_cards, name="find"),
    path("desk/hours/card/<uuid:uuid>/", accounts.show_card_account, name="account"),
    path("desk/hours/card/<uuid:uuid>.pdf", accounts.download_time_bank_statement, name="account_pdf"),
    path("desk/hours/card/<uuid:uuid>/card.pdf", accounts.download_savings_card, name="card_pdf"),
    path("desk/hours/card/<uuid:uuid>/<slug:what>/", accounts.enter_card_transaction_for_resident, name="use_desk"),
    path("desk/hours/asked/", applications.list_card_applications, name="applications"),
    path("desk/hours/asked/<uuid:uuid>/", applications.show_card_application, name="application"),
    path("desk/hours/between/", settlements.list_settlements, name="clearings"),
    path("desk/hours/between/<uuid:uuid>/", settlements.show_settlement, name="clearing"),
    path("desk/hours/between/<uuid:uuid>.pdf", settlements.download_settlement, name="clearing_pdf"),
    path("desk/hours/<uuid:uuid>/", helps.show_help_record, name="help"),
    path("desk/hours/<uuid:uuid>/slip.pdf", helps.download_help_time_slip, name="slip_pdf"),
]
