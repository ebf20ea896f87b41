"""The actions of 标注地图 that have a form or a question of their own: those on a whole picture."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import pictures
from mulin.apps.nearby.desk.drawing.ground import PictureGround, StreetGround
from mulin.apps.nearby.desk.drawing.sheet import Sheet
from mulin.apps.nearby.forms.drawing import PictureForm
from mulin.core.workbench import Action


def build_picture_actions(sheet: Sheet) -> dict[str, Action]:
    """Return the actions that the viewer may take on a community's pictures, by their `do`."""
    if isinstance(sheet.ground, StreetGround):
        return {}

    acting: dict[str, Any] = {"by": sheet.viewer, "now": sheet.now}
    uploading: dict[str, Any] = {"button": _("上传"), "intro": "nearby/file_size.html"}

    def add_picture(form: PictureForm) -> str:
        added = pictures.add_picture(community=sheet.community, **form.cleaned_data, **acting)
        return sheet.build_url("picture", {"picture": str(added.pk)} if sheet.ground else {})

    advice = _("请用天地图等地图的截图，或按比例画的网格图。上方朝北，社区四周多留 500 米。底图仅工作人员可见。")
    actions = {"add": Action(_("添加底图"), add_picture, PictureForm, note=advice, success="", **uploading)}
    if not isinstance(sheet.ground, PictureGround):
        return actions

    picture = sheet.ground.picture

    def replace_picture(form: PictureForm) -> str:
        replaced = pictures.replace_picture(picture=picture, **form.cleaned_data, **acting)
        return sheet.build_url("buildings" if replaced.has_scale else "picture")

    def discard_picture(_form: object) -> str:
        pictures.discard_picture(picture=picture, **acting)
        return sheet.build_url("picture")

    note = _("已有标注保留。如新图的范围不同，请再用“对齐”，选两处本图已有的标注。")
    actions["replace"] = Action(_("更换底图"), replace_picture, PictureForm, note=note, **uploading)
    if picture.file_id:
        note = _("图片将被删除，无法恢复。标注和步行时间保留。")
        actions["delete"] = Action(
            _("删除图片"), lambda _form: pictures.delete_picture_file(picture=picture, **acting), note=note
        )
    if not sheet.viewer.can(pictures.PUBLISH_PERMISSION, sheet.community.path):
        return actions

    note = _("底图、围墙和门将被删除，楼栋和设施需要重新定位。此操作无法撤销。")
    actions["discard"] = Action(_("删除底图和标注"), discard_picture, note=note)
    if picture.is_published:
        note = _("居民将看不到估计的步行时间，可以再次公布。")
        actions["withdraw"] = Action(
            _("撤回公布"), lambda _form: pictures.withdraw_drawing(community=sheet.community, **acting), note=note
        )
    return actions
