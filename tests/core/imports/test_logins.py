"""Logins from a list, their first passwords on slips, and undoing both."""

from __future__ import annotations

import re

import pytest
from django.utils import timezone

from mulin.core.access import actions
from mulin.core.access.actions.initial_passwords import list_logins_without_password
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.refusals import WrongPassword
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.undo import undoing
from mulin.core.records import checks
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.imports.test_import_pages import sign_in_with_role
from tests.markup import compact_markup
from tests.world import build_world

pytestmark = pytest.mark.django_db
HEAD = "姓名,职务,所属社区,用户名,单位\n"


@pytest.fixture
def world():
    return build_world()


def import_logins(rows, by=SYSTEM):
    content = (HEAD + rows).encode()
    import_type = IMPORT_TYPES["logins"]
    now = timezone.now()
    sheet = read_spreadsheet(content)

    source = history.create_import_record(kind="logins", name="人.csv", data=content, by=by, now=now)
    plan = import_list(
        import_type,
        sheet,
        guess_column_mapping(import_type.fields, sheet.head),
        by=by,
        now=now,
        leave_out=True,  # skips the rows that have a problem, and writes the others
        source=source,
    )
    history.mark_import_done(source)
    return plan, source


def sign_in_with_password(username, password):
    return actions.sign_in_by_password(username=username, password=password, address="", now=timezone.now())


def test_roles_and_places_are_read_and_namesakes_need_a_username(world):
    rows = (
        "王芳,党委书记、主任兼回访员,GH,,\n"  # line 2: secretary and caller; 主任 beside 书记 is ignored
        "王芳,社工,YX,,\n"  # 3: a namesake without a username
        "王芳,网格员,YX,ＷＦ2,\n"  # 4: worker; a username is normalised to half-width lower case, wf2
        "王芳,社工,GH,wf2,\n"  # 5: the login of line 4 is a worker in GH too
        "李明,社工,,,\n"  # 6: no community
        "周强,街道办,,,\n"  # 7: office, for the whole sub-district
        f"吴师傅,单位人员,,,{world.property.name}\n"  # 8: a unit's login, which has no role
        "郑好,主任,GH,,\n"  # 9: no known role
        "冯一,社工,GH,gh-worker,\n"  # 10: somebody else's username
    )
    plan, _source = import_logins(rows)
    expected_problems = [(3, "登录名"), (6, "所属社区"), (9, "角色"), (10, "登录名")]

    assert [(problem.line, problem.column) for problem in plan.problems] == expected_problems
    assert "无法识别“主任”" in str(plan.problems[2])
    assert "街道办 1" in plan.notes[0]  # the note counts the roles that cover the whole sub-district: line 7
    assert set(RoleGrant.objects.values_list("login__username", "role", "place__path")) == {
        ("王芳", "secretary", "BG/GH/"),
        ("王芳", "callback", "BG/GH/"),
        ("wf2", "worker", "BG/YX/"),
        ("wf2", "worker", "BG/GH/"),
        ("周强", "office", "BG/"),
    }
    assert Login.objects.get(username="吴师傅").group == world.property

    second_plan, _source = import_logins(rows)
    assert (second_plan.new, second_plan.changed) == (0, 0)


def test_a_steward_of_one_community_stays_in_it(world):
    local_steward = Viewer(ref=world.worker.ref, grants=(Grant("access.manage", world.gh.path),))
    import_logins("周强,社工,GH,zq,\n周强,街道办,,zq,\n")
    plan, _source = import_logins("王芳,社工,GH,,\n李明,社工,YX,,\n郑好,管理员,,,\n", by=local_steward)

    assert [problem.line for problem in plan.problems] == [3, 4]
    waiting_usernames = {login.username for login in list_logins_without_password(local_steward)}
    assert "王芳" in waiting_usernames
    assert "zq" not in waiting_usernames  # also holds a role for the whole street


def test_printed_passwords_work_until_the_import_is_undone(world):
    # Slips are printed for logins without a password, so those of the world get one.
    Login.objects.update(password="their own")
    steward = sign_in_with_role("steward", world.street)
    _plan, source = import_logins("王芳,社工,GH,,\n李明,社工,YX,,\n")

    # The slips are printed once; the same key prints no second set.
    form_page = steward.get("/desk/logins/slips/")
    key = re.search(r'name="key" value="(.*?)"', form_page.text).group(1)
    slips_page = steward.post("/desk/logins/slips/", {"key": key})

    assert "no-store" in slips_page["Cache-Control"]

    # On a slip the username is the first bold text, and the password the next one of the class "number".
    passwords = dict(re.findall(r'登录名 <b>(.*?)</b>.*?"number">(.*?)</b>', compact_markup(slips_page.text)))
    # "again" asks to reprint the slips of one workplace. With the used key it redirects instead of printing.
    second_response = steward.post("/desk/logins/slips/", {"key": key, "again": world.gh.title})
    assert second_response.status_code == 302

    # 王芳 signs in with her slip and chooses a password of her own.
    login = sign_in_with_password("王芳", passwords["王芳"])
    actions.set_password(login, password="桂花开了满街都很香啊", by=SYSTEM)
    street_steward = Viewer(grants=(Grant("access.manage", "BG/"),))
    assert "王芳" not in {waiting_login.username for waiting_login in list_logins_without_password(street_steward)}

    # The undo keeps her login but ends both roles, and the unused slip stops working.
    undoing.undo_whole_import(source, by=SYSTEM, now=timezone.now())
    assert [row.who for row in undoing.list_unreverted_rows(source)] == ["王芳"]
    assert not RoleGrant.objects.filter(role="worker", ended_at=None).exists()

    with pytest.raises(WrongPassword):
        sign_in_with_password("李明", passwords["李明"])

    # 李明 can be imported anew.
    plan, _source = import_logins("李明,社工,GH,,\n")
    assert plan.new == 1
    # The integrity checks compare each role grant with the register. This test is only about the role "worker",
    # which was granted, ended and granted again.
    worker_findings = [finding for finding in checks.run_integrity_checks() if "worker" in str(finding)]
    assert worker_findings == []
