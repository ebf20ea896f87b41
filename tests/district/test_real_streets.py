"""A district without communities reads two real installations over loopback HTTP, added by command."""

from __future__ import annotations

import io
from contextlib import ExitStack

import pytest
from django.utils import timezone

from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.places.actions import add_place
from mulin.district.models import Alarm, Street
from mulin.project import cli
from tests.browsers import signed_in
from tests.district.mock_streets import poll_all_streets
from tests.project.homes import new_home
from tests.schema_dump import create_home_tables
from tests.trust.servers import server

pytestmark = [pytest.mark.full, pytest.mark.django_db]
FILL = """
from tests.portal.api.sample_data import create_matter
from tests.world import build_world
world = build_world()
world.street.name = {name!r}
world.street.save()
for number in range({matters}):
    create_matter(world, f"路灯 {{number}}")
"""


def test_district_polls_two_real_streets_and_notices_a_revoked_token(tmp_path, settings, monkeypatch, capsys):
    settings.MULIN_DISTRICT = True
    district = add_place(parent=None, kind="street", code="QU", name="青山区", by=SYSTEM, now=timezone.now())
    Login.objects.create(username="clerk", display_name="区里", kind="staff", created_at=timezone.now(), password="!")
    office = signed_in("clerk", "office", district)
    with ExitStack() as stack:
        for folder, name, matters in (("first", "百果街道", 2), ("second", "青石街道", 3)):
            home = stack.enter_context(new_home(tmp_path / folder))
            create_home_tables(home.folder, home.url)
            home.ask(FILL.format(name=name, matters=matters))
            token = home.succeeds("district", "token")
            monkeypatch.setattr("sys.stdin", io.StringIO(token))
            port = stack.enter_context(server(home.env(), threads=1)).port

            exit_status = cli.main(["district", "add", f"http://127.0.0.1:{port}/desk/"])

            assert exit_status == 0
            assert name in capsys.readouterr().out

        rows = office.get("/desk/district/").context["rows"]

        assert [(row.street.name, row.is_outdated, row.counts["opened"]) for row, _sparkline, _cells in rows] == [
            ("百果街道", False, 2),
            ("青石街道", False, 3),
        ]

        home.succeeds("district", "revoke")  # in the second street
        poll_all_streets()
    assert list(Street.objects.order_by("pk").values_list("problem", flat=True)) == ["", "refused"]

    page = office.get("/desk/district/")
    first_total_cell = page.context["total"][0]
    assert first_total_cell.text == 5  # 2 + 3
    assert "数据只更新到最近一次连接成功时" in page.text
    assert Alarm.objects.count() == 0
    assert office.get("/desk/").status_code == 200
