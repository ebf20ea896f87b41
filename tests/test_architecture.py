"""The picture in ARCHITECTURE.md, checked: layers, foreign keys, names, policies, links."""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter
from importlib import import_module
from itertools import pairwise
from pathlib import Path
from urllib.parse import unquote

import grimp
import pytest
from django.apps import apps
from django.db.models import Model
from django.urls import URLResolver, get_resolver

from mulin.core import gate
from mulin.core.people import life_events, merging
from mulin.core.people.life_events import OnDeparture, OnMerge, OnUndo
from mulin.core.people.models import Person
from tests.source_code import list_nodes

ROOT = Path(__file__).resolve().parent.parent
SOURCE = ROOT / "src" / "mulin"
CORE = (
    "jobs",
    "records",
    "places",
    "people",
    "groups",
    "access",
    "notifications",
    "meetings",
    "worklog",
    "circulars",
    "takedowns",
    "imports",
)  # each uses what is before
BANNED = frozenset(
    ["service", "services", "util", "utils", "helper", "helpers", "manager", "managers", "base", "misc", "common"]
)
ON_VOICE = {"surveys", "diary", "reports"}  # the apps that may import `voice` and point to its tables

# models nobody asks about through the gate, and why that is right
NO_POLICY = {
    "records.Series": "a counter; only numbering reads it",
    "records.Restore": "the hours that a restore lost, shown to everybody",
    "records.Chain": "the head of a chain; only writing, sealing and verifying read it",
    "people.ErasedCount": "numbers without names, which are only added to figures",
    "records.Entry": "shown with its thread, which has a policy; the public register shows what was done, no words",
    "worklog.Writeup": "read with its meeting or activity, whose policy covers it",
    "worklog.Note": "read with its write-up",
    "worklog.TemporaryFile": "only its owner's form or job reads it, by token",
    "circulars.File": "reached only from its circular or its answer, which have policies, or by who uploaded it",
    "people.Edit": "read with its changes, which have a policy",
    "people.Merge": "read with the two records, whose policy covers it",
    "people.Departure": "never shown; it says how to undo a departure",
    "people.Different": "read with the two records, whose policy covers it",
    "people.Handover": "read only for one resident, by herself or on her record",
    "people.HandoverSubject": "reached only from its handover or its resident",
    "records.EntryMask": "read in place of its entry's payload, wherever that is shown",
    "records.Sealed": "reached only from a row that has a policy (a voice, a judgement)",
    "records.SealKey": "never shown; only the check of the sealed texts reads it",
    "records.Day": "the day's code is printed on the wall for everybody",
    "records.Measured": "sums without a person; `core.indicators.queries` hides those of a few",
    "records.DayCorrection": "two days and who typed them, shown on the page of a record that has passed the gate",
    "records.Once": "form tokens; never shown",
    "records.Appraisal": "register numbers and who decided, shown to whoever sets rules",
    "records.ArchivesDue": "names of classes of archives, shown to whoever sets rules",
    "records.CalendarDay": "holidays with their source; no person in them, shown to everybody",
    "records.Findable": "only narrows rows of other models, which have policies",
    "records.RetentionRule": "dated rules with their source; no person in them, shown to whoever runs the system",
    "places.Need": "names of everyday needs with their source, shown to everybody",
    "places.Survey": "the ways of a map in one piece; only `places.walking_network` reads it",
    "places.GridPlace": "reached only from its grid, which has a policy; a door is shown only through its own",
    "places.FormerHours": "the earlier opening hours of a public facility; never shown",
    "places.PicturePin": "never shown; it says which positions move with a picture",
    "places.DeclaredAbsence": "that a community lacks a kind of facility or an estate a wall; shown to everybody",
    "places.MapVersion": "a token that says whether the map changed",
    "access.LookTombstone": "hashes of looks that are gone; only the check reads it",
    "access.SecondFactor": "never listed; only signing in reads it",
    "access.CodeSheet": "read only for the account that is signing in",
    "access.OneTimeLink": "never listed; only the MAC of a link is stored",
    "access.Absence": "read for the two colleagues it names, and for those who assign their tasks",
    "access.TakenTask": "read only for tasks that passed the gate of their own rows",
    "access.Attempt": "counters of tries; never shown",
    "access.LookSeal": "hashes of hours of looks; only the check reads it",
    "checklist.Setup": "two moments; never shown",
    "district.Delivery": "reached only from its card, which has a policy",
    "district.WitnessedCode": "reached only from its street, which has a policy",
    "imports.Changed": "reached only from its import, which has a policy",
    "imports.Made": "reached only from its import, which has a policy",
    "imports.RememberedLayout": "never listed; it only presets the choices on the preview of a file",
    "meetings.AgendaItem": "reached only from its meeting, which has a policy",
    "meetings.Minutes": "reached only from its meeting, which has a policy",
    "meetings.LocalFigures": "a community's own figures with their sources, shown to everybody",
    "meetings.ProcedureVersion": "public rules with their sources, shown to everybody",
    "collective.LocalRule": "public rules with their source, shown to everybody",
    "deliberation.Count": "reached only from its motion, which has a policy",
    "deliberation.Remark": "where a voice was said; the voice has a policy",
    "deliberation.ResolvedMatter": "reached only from its resolution, which has a policy",
    "deliberation.SeriesStep": "reached only from its series, which has a policy",
    "election.Box": "reached only from its election, which has a policy",
    "election.Pledge": "public, and reached only from its candidate, who has a policy",
    "election.Table": "reached only from its election or from a seat, which have policies",
    "election.Sheet": "never listed; a scrutineer's seat shows where two readings differ, everybody else gets sums",
    "nearby.Errand": "reached only from its facility, which has a policy",
    "nearby.Picture": "reached only from its facility, which has a policy",
    "culture.FilingRule": "dated terms with their source; no person in them",
    "culture.YearAccount": "public sums, reached only from their association, which has a policy",
    "culture.FinishedLesson": "read only for its own person: on the lesson's page, in her year and in her copy",
    "culture.Upload": "reached only from its lesson, which has a policy",
    "press.Photo": "reached only from its article or an issue, which have policies",
    "press.Praise": "reached only from its article, which has a policy",
    "press.Review": "reached only from its article, which has a policy",
    "press.Revision": "reached only from its article, which has a policy",
    "press.Slot": "reached only from its issue, which has a policy",
    "press.Page": "reached only from its issue, which has a policy",
    "press.Output": "names files of the register, which have a policy",
    "press.Correction": "reached only from its issue, which has a policy",
    "sharing.Turn": "never shown; a keeper reads only how many there are, beside a request that has a policy",
    "sharing.Stocktake": "figures of a station, for those who keep it",
    "sharing.Sighting": "barcodes of a stocktake; no person in them",
    "timebank.Account": "reached only from its holder, who has a policy",
    "timebank.LostCard": "reached only from its holder, who has a policy",
    "timebank.Posting": "reached only from an account; numbers and references, no names",
    "timebank.Head": "number and hash of the last row of the ledger, public",
    "timebank.Clearing": "sums between communities, for who keeps the hours of the street or of one of them",
    "timebank.RuleSet": "public rules with their source, shown to everybody",
    "voice.ResponseClass": "public rules with their source, shown to everybody",
    "voice.PetitionRule": "dated rules with their source; no person in them",
    "privacy.Controller": "stands on the privacy notice for everybody",
    "notifications.SavedChannel": "its one page asks for the verb and the place",
    "notifications.ChannelHealth": "its one page and its task ask for the verb; it names nobody",
    "voice.EmergencyPhones": "its one page asks for the verb and the place",
    "voice.RateRule": "public rules with their source, shown to everybody",
    "reports.MonthNote": "what the office writes about a month; its pages ask for the verb and the place",
    "reports.SummaryDownload": "figures that only the account that downloaded them is shown",
    "reports.MonthSubmission": "the figures of a month; its pages ask for the verb and the place",
    "rounds.Reminder": "reached only from its table, which has a policy",
    "rounds.HandOut": "reached only from its table or its rows, which have policies",
    "rounds.Attempt": "reached only from its row, which has a policy",
    "rounds.Photo": "reached only from its row, which has a policy",
    "rounds.Answer": "reached only from its row, which has a policy",
    "voice.Round": "reached only from its matter, which has a policy",
    "voice.Route": "who answers for what where, with its source; no person in it",
    "voice.Category": "names and words of categories, shown to everybody",
    "voice.ProblemKind": "names and words of kinds, shown to everybody",
    "voice.Decision": "reached only from its matter, which has a policy",
    "voice.Learnt": "figures for the office; its bytes are read only by the suggestions",
    "voice.VoiceLink": "reached only from a voice or a matter, which have policies",
    "voice.Commitment": "reached only from its matter, which has a policy",
    "voice.Dispatch": "reached only from its matter, which has a policy, or by its link",
    "voice.UnitContact": "its one page asks for the verb and the place",
    "voice.Assistance": "reached only from its matter, which has a policy",
    "voice.NextStep": "reached only from its matter, or as a task at the viewer's places",
    "voice.Escalation": "listed only by the monthly report of its place",
    "voice.FormerPlace": "only says for which place a report counts a row",
    "voice.Evaluation": "reached only from its matter or voice, which have policies",
    "voice.CallRequest": "listed by the place of its matter for those who record there, and for the unit that asked",
    "voice.WeChatLink": "read only for the WeChat user, card or receipt that it names",
    "voice.WeChatMessage": "never shown; it holds no words",
    "voice.Posted": "reached only from its voice, which has a policy",
    "surveys.Invitation": "reached only from its survey; its door is listed for those who record there",
    "surveys.SurveyWords": "listed by the place of its answer for those who read voices there",
    "surveys.PopulationFigure": "public figures with their source, shown to everybody",
    "sheets.Collection": "reached only from its circular or an answer to it, which have policies",
    "sheets.Listed": "reached only from its fill, which has a policy; its people pass their own",
    "diary.DiaryAddition": "reached only from its entry of a diary, which has a policy",
    "diary.DiaryRecording": "reached only from its entry of a diary, which has a policy",
    "diary.DiaryPhoto": "reached only from its entry of a diary, which has a policy",
    "diary.DiaryThing": "reached only from its entry of a diary, which has a policy",
    "diary.DiaryVoice": "reached only from its entry of a diary, which has a policy",
    "diary.DiaryHandOver": "read by the policy of diaries; listed only to the writer and to whom she named",
    "voice.Correction": "reached only from its voice, which has a policy",
    "voice.Transcript": "read only through its voice, like the recording",
}


def list_own_models() -> list[type[Model]]:
    return [model for model in apps.get_models() if model.__module__.startswith("mulin.")]


def get_layer(model: type[Model]) -> str:
    _mulin, layer, *_below = model.__module__.split(".")
    return layer


def list_foreign_keys() -> Iterator[tuple[type[Model], type[Model], str]]:
    """Yield each key to another model as its model, its target and a description for a failure's message."""
    for model in list_own_models():
        for field in model._meta.get_fields():
            target = field.related_model
            is_outgoing = not field.auto_created and field.is_relation and isinstance(target, type)
            if is_outgoing and target is not model:
                yield model, target, f"{model._meta.label}.{field.name} -> {target._meta.label}"


def list_source_files(*suffixes: str) -> list[Path]:
    skipped_folders = {"vendor", "__pycache__", "migrations"}
    paths = sorted(SOURCE.rglob("*"))
    return [path for path in paths if path.suffix in suffixes and skipped_folders.isdisjoint(path.parts)]


def test_layers_are_kept() -> None:
    """The linter gets a process of its own, because it turns off every logger of the process in which it runs."""
    linter = Path(sys.executable).with_name("lint-imports")

    result = subprocess.run([linter, "--no-cache"], cwd=ROOT, capture_output=True, text=True, check=False)

    assert result.returncode == 0, result.stdout


def test_no_modules_import_each_other_in_a_circle() -> None:
    """Imports inside functions count, and those that only a type checker follows."""
    graph = grimp.build_graph("mulin", cache_dir=None)
    imports_by_module = {module: graph.find_modules_directly_imported_by(module) for module in graph.modules}

    assert imports_by_module["mulin.core.web.submit"], "nothing was seen"

    try:
        TopologicalSorter(imports_by_module).prepare()
    except CycleError as error:
        pytest.fail(str(error))  # it names the modules


def test_foreign_key_of_an_app_goes_only_to_itself_or_core_or_voice() -> None:
    app_keys = [(model, target, name) for model, target, name in list_foreign_keys() if get_layer(model) == "apps"]

    assert any(get_layer(target) == "core" for _model, target, _name in app_keys), "nothing was seen"

    stray_keys = []
    for model, target, name in app_keys:
        goes_to_itself = model._meta.app_label == target._meta.app_label
        goes_to_core = target.__module__.startswith("mulin.core.")
        goes_to_voice_by_right = model._meta.app_label in ON_VOICE and target._meta.app_label == "voice"
        if not (goes_to_itself or goes_to_core or goes_to_voice_by_right):
            stray_keys.append(name)
    assert not stray_keys


def test_foreign_keys_inside_core_go_down() -> None:
    keys = [(model, target, name) for model, target, name in list_foreign_keys() if get_layer(model) == "core"]

    assert {model._meta.app_label for model, _target, _name in keys} >= {"people", "groups", "access", "meetings"}

    stray_keys = []
    for model, target, name in keys:
        own_app = model._meta.app_label
        target_app = target._meta.app_label
        if target_app not in CORE or CORE.index(target_app) > CORE.index(own_app):
            stray_keys.append(name)
    assert not stray_keys


def test_every_foreign_key_to_a_person_says_what_life_events_do() -> None:
    person_keys = {
        f"{model._meta.label}.{field.name}"
        for model in apps.get_models(include_auto_created=True)
        for field in model._meta.concrete_fields
        if field.is_relation and field.related_model is Person
    }
    declared_keys = [link.key for link in life_events.list_person_links()]

    assert not person_keys - set(declared_keys), "declare it in the package's personal_data.py; see docs/life-events.md"
    assert sorted(declared_keys) == sorted(person_keys), "a link is declared twice, or points at nobody"


def test_what_a_link_declares_can_be_undone_and_verified() -> None:
    """A link declares what happens to the rows of one foreign key to a person; `key` is "app.Model.field".

    `left` applies when the person moves away, `died` when they die, `back` when either is undone as a mistake, and
    `merged` when two records of one person are merged. `why` gives the reason in words.
    """
    staying_keys = {key for rule in merging.list_merge_rules() for key in rule.stays}
    for link in life_events.list_person_links():
        assert link.why, link.key

        # Undoing a departure restores exactly those rows that moving away or dying ends.
        ends_on_departure = OnDeparture.ENDS in (link.left, link.died)
        is_restored_on_undo = link.back is OnUndo.RESTORED
        assert is_restored_on_undo == ends_on_departure, link.key
        if ends_on_departure:
            assert link.died is OnDeparture.ENDS, link.key

        # `link.running` returns the rows that are still active. `mulin verify` needs it for two checks: that a departed
        # person has no active row, and that a merged person has no two with equal values in the columns `link.once`.
        if ends_on_departure or link.once:
            assert link.running, link.key

        # The link and the rules that carry out a merge must agree on whether the rows are left alone.
        stays_on_merge = link.merged is OnMerge.STAYS
        assert stays_on_merge == (link.key in staying_keys), link.key


def test_every_core_noun_is_in_the_order() -> None:
    assert {model._meta.app_label for model in list_own_models() if get_layer(model) == "core"} == set(CORE)


def test_every_module_can_be_imported() -> None:
    paths = [path.relative_to(SOURCE.parent) for path in list_source_files(".py") if path.name != "__main__.py"]
    names = [".".join(path.with_suffix("").parts).removesuffix(".__init__") for path in paths]

    assert len(names) > 2000
    assert [import_module(name).__name__ for name in names] == names


def test_no_module_has_a_meaningless_name() -> None:
    paths = list_source_files(".py")
    assert paths
    assert not [str(path.relative_to(ROOT)) for path in paths if path.stem in BANNED]
    assert not [str(path.relative_to(ROOT)) for path in paths if set(path.parts) & BANNED]


def list_app_views(resolver: URLResolver, prefix: str = "") -> Iterator[tuple[str, str]]:
    """List the address and the module of every view of an app."""
    for pattern in resolver.url_patterns:
        address = prefix + str(pattern.pattern).lstrip("^")
        if isinstance(pattern, URLResolver):
            yield from list_app_views(pattern, address)
        elif pattern.callback.__module__.startswith("mulin.apps."):
            yield address, pattern.callback.__module__


def test_every_app_keeps_its_staff_pages_in_desk() -> None:
    staff_views = [
        (address, module) for address, module in list_app_views(get_resolver()) if address.startswith("desk/")
    ]
    assert len(staff_views) > 200

    desk_module = re.compile(r"mulin\.apps\.\w+\.desk(\.|$)")
    assert [(address, module) for address, module in staff_views if not desk_module.match(module)] == []


def test_no_template_carries_a_style_attribute() -> None:
    templates = list_source_files(".html", ".svg")
    assert templates

    pattern = re.compile(r"<[^>]*\sstyle\s*=", re.DOTALL)
    assert not [str(path.relative_to(ROOT)) for path in templates if pattern.search(path.read_text(encoding="utf-8"))]


def test_few_template_lines_are_long() -> None:
    lines = [
        line
        for path in list_source_files(".html")
        for line in path.read_text(encoding="utf-8").splitlines()
        if line.strip()
    ]
    long_lines = [line for line in lines if len(line) > 200]

    assert len(long_lines) <= len(lines) * 0.02


def test_every_model_has_a_policy_or_a_reason() -> None:
    covered = {model._meta.label for model in gate.get_registered_policies()}
    known = {model._meta.label for model in list_own_models()}

    assert not known - covered - set(NO_POLICY), "a model without a policy and without a reason"
    assert not covered & set(NO_POLICY), "a reason for a model that has a policy"
    assert not set(NO_POLICY) - known, "a reason for a model that is not there"


def list_file_links(page: Path) -> Iterator[str]:
    """Yield the file that each link outside code blocks leads to, without its anchor."""
    text = re.sub(r"```.*?```", "", page.read_text(encoding="utf-8"), flags=re.DOTALL)
    for target in re.findall(r"\]\(([^)\s]+)\)", text):  # the target of [words](target)
        is_url_or_anchor = re.match(r"[a-z]+:|#", target)
        if not is_url_or_anchor:
            yield unquote(target.partition("#")[0])


def list_prose_pages() -> list[Path]:
    return sorted([*ROOT.glob("*.md"), *(ROOT / "docs").rglob("*.md")])


@pytest.mark.parametrize("page", list_prose_pages(), ids=lambda page: str(page.relative_to(ROOT)))
def test_every_link_of_the_prose_leads_to_a_file(page: Path) -> None:
    assert not [target for target in list_file_links(page) if not (page.parent / target).exists()]


def test_every_module_that_the_prose_names_is_there() -> None:
    """A page may leave out the folders above: `rules/due.py`."""
    known_paths = set()
    for top in ("src", "tests", "tools"):
        for path in (ROOT / top).rglob("*.py"):
            known_paths |= {"/".join(path.parts[start:]) for start in range(len(path.parts))}

    named_paths = set()
    for page in list_prose_pages():
        named_paths.update(re.findall(r"`(\w+/[\w/]+\.py)", page.read_text(encoding="utf-8")))

    assert len(named_paths) > 50
    assert not named_paths - known_paths


def test_both_readmes_link_to_the_main_documents() -> None:
    for page in ("README.md", "README.zh-CN.md"):
        targets = set(list_file_links(ROOT / page))
        assert {"ARCHITECTURE.md", "GLOSSARY.md", "CONTRIBUTING.md", "LICENSE"} <= targets


def test_architecture_shows_the_picture_that_is_enforced() -> None:
    text = (ROOT / "ARCHITECTURE.md").read_text(encoding="utf-8")
    match = re.search(r"```text\n(.*?)```", text, re.DOTALL)

    assert match

    picture = match[1]
    # The line of a layer begins with three spaces and its name.
    layers = [line.split()[0] for line in picture.splitlines() if re.match(r"   [a-z]", line)]
    assert layers == [
        "project",
        "bench",
        "demo",
        "district",
        "operations",
        "portal",
        "apps",
        "core",
        "engines",
        "canon",
    ]

    order = " ▸ ".join([*reversed(CORE), "web.pages", "gate", "parsing", "refusals"])
    assert order in text

    packages = {path.parent.name for path in (SOURCE / "core").glob("*/__init__.py")}
    assert not packages - set(re.findall(r"\w+", picture)), "a package of core is missing from the picture"

    pyproject = (ROOT / "pyproject.toml").read_text(encoding="utf-8")
    core_order = [
        "mulin.core.meetings",
        "mulin.core.notifications",
        "mulin.core.access",
        "mulin.core.groups",
        "mulin.core.people",
    ]
    for upper, lower in pairwise(core_order):
        assert f'"{upper}", "{lower}"' in pyproject


def test_decision_records_are_numbered_short_and_have_the_same_headings() -> None:
    records = sorted((ROOT / "docs" / "adr").glob("*.md"))

    assert [int(path.name[:4]) for path in records] == list(range(1, len(records) + 1))  # "0001-…", "0002-…"
    assert records

    for path in records:
        lines = path.read_text(encoding="utf-8").splitlines()
        assert lines[0].startswith("# "), path.name
        assert len(lines) <= 30, path.name
        assert [line for line in lines if line.startswith("## ")] == ["## Context", "## Decision", "## What it costs"]


def test_every_action_that_is_labelled_as_an_edit_merges_concurrent_ones() -> None:
    """An `Action` is a form on a staff page, declared as `Action(label, run, form, ...)` or through a wrapper.

    With `edits=True` it saves only the fields that the user changed, so it keeps a colleague's change to the others.
    Every action whose label begins with 编辑 ("Edit") must set `edits`. Wrappers have many names, so any call with
    three or more positional arguments and such a label first counts as an action, unless it builds a link.
    """
    unmerged_actions = []
    for path in list_source_files(".py"):
        for node in list_nodes(path.read_text(encoding="utf-8")):
            if not isinstance(node, ast.Call) or len(node.args) <= 2:
                continue
            is_link = ast.unparse(node.func).endswith("ink")  # matches both `Link` and `build_action_link`
            is_labelled_as_edit = ast.unparse(node.args[0]).startswith("_('编辑")
            options = {keyword.arg for keyword in node.keywords}
            if is_labelled_as_edit and not is_link and "edits" not in options:
                unmerged_actions.append(f"{path.name}:{node.lineno}")

    assert unmerged_actions == []
