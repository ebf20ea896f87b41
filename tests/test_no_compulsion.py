"""Mulin asks for no daily check-in, no ranking by points and no needless photo; see docs/guide/hosting.md."""

from __future__ import annotations

import ast
import re

from tests.source_code import list_nodes
from tests.test_architecture import SOURCE

UPLOADS = {"FileField", "ImageField", "PhotosField"}
NEEDED = {
    "apps/culture/forms/lessons.py": "the form is for uploading a lesson's film or its captions",
    "apps/deliberation/forms/room.py": "reads a card's code; the number can be typed instead",
    "apps/election/forms/scheduling.py": "the signed tally sheet, by which voters check a count",
    "apps/nearby/forms/desk.py": "the form is for adding a photo to a facility",
    "apps/nearby/forms/drawing.py": "the form is for uploading a picture to draw on",
    "apps/nearby/forms/map_files.py": "the form is for uploading a map",
    "apps/press/desk/home_photo.py": "the form is for adding a photo to the home page",
    "apps/press/forms/articles.py": "the form is for adding a photo to an article",
    "apps/press/forms/working_methods.py": "a method card to import",
    "apps/sheets/forms/fills.py": "a superior's form to fill",
    "core/imports/desk/forms.py": "a list to import",
}


def is_required_upload(node: ast.AST) -> bool:
    if not isinstance(node, ast.Call):
        return False
    called_name = ast.unparse(node.func).split(".")[-1]
    if called_name not in UPLOADS:
        return False

    options = {keyword.arg: ast.unparse(keyword.value) for keyword in node.keywords}
    return options.get("required") != "False"


def test_a_form_insists_on_a_file_only_for_a_reason() -> None:
    files_with_required_uploads = set()
    for path in SOURCE.glob("[ac]*/**/*.py"):  # apps, checklist and core
        if "migrations" in path.parts:
            continue
        text = path.read_text(encoding="utf-8")
        mentions_upload = any(name in text for name in UPLOADS)
        if mentions_upload and any(map(is_required_upload, list_nodes(text))):
            files_with_required_uploads.add(path.relative_to(SOURCE).as_posix())

    assert files_with_required_uploads == set(NEEDED)


def test_no_page_offers_check_ins_or_league_tables_or_reads_the_position() -> None:
    banned = re.compile(r"打卡|积分|排行|在线时长|连续签到|(?<!不)排名|navigator\.geolocation")
    pages = [path for ending in ("py", "html", "js") for path in SOURCE.glob(f"*/**/*.{ending}")]

    # Leaflet can read the position, but only when a script calls its `locate`.
    pages.remove(SOURCE / "portal/static/vendor/leaflet.min.js")
    scripts = [path for path in pages if path.suffix == ".js"]

    assert len(pages) > 500
    assert [str(path) for path in scripts if ".locate(" in path.read_text(encoding="utf-8")] == []
    assert [str(path) for path in pages if banned.search(path.read_text(encoding="utf-8"))] == []
