"""The columns of a list of books, and the words that say that one is lost, withdrawn or damaged."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.models import Copy
from mulin.core.imports.quantities import QuantityField, build_count_measure
from mulin.core.imports.steps.states import KEEP, EndedStatus, StatusVocabulary
from mulin.core.spreadsheet.import_field import ImportField

_COPIES = build_count_measure("copies", "册", "本")
BOOKS: tuple[ImportField, ...] = (
    ImportField("title", _("书名"), ("书名", "题名", "正题名", "图书名称", "书籍名称", "title"), required=True),
    ImportField("author", _("作者"), ("作者", "著者", "责任者", "编著者", "著译者", "author")),
    ImportField("publisher", _("出版社"), ("出版社", "出版者", "出版单位", "版别", "publisher")),
    ImportField("year", _("出版年"), ("出版年", "出版年份", "出版日期", "出版时间", "出版年月", "year")),
    ImportField("isbn", _("书号（ISBN）"), ("isbn", "isbn号", "标准书号", "书号")),
    ImportField(
        "call_number",
        _("分类或索书号"),
        ("索书号", "索取号", "分类号", "中图分类号", "中图法分类号", "分类"),
        either=True,
    ),
    ImportField("barcode", _("条码"), ("条码", "条码号", "条形码", "馆藏条码", "登录号", "barcode"), identifier=True),
    QuantityField("count", _("册数"), ("册数", "数量", "复本数", "复本", "copies"), measure=_COPIES),
    ImportField("station", _("借用点"), ("借用点", "图书室", "station")),
)

BOOK_STATUSES = StatusVocabulary(
    "在[馆架库藏]|[入馆]藏|已?上架|可外?借阅?|在馆可借|已?(?:借出|外借|归?还|预约)|借阅中|在借|流通中?|阅览|仅供阅览|"
    "新书?|全新|完好|良好|好|一般|较?旧|.成新|已?编目|典藏",
    (
        EndedStatus(
            Copy.State.LOST.value, "丢失|遗失|已丢|丢了|失窃|被盗|找不到|盘亏|挂失|lost", _("导入，记为已遗失")
        ),
        EndedStatus(
            Copy.State.WITHDRAWN.value,
            "剔除|剔旧|注销|报废|报损|下架|销毁|调出|已捐出|withdrawn",
            _("导入，记为已剔除"),
        ),
        EndedStatus(Copy.State.BROKEN.value, "破损|损坏|损毁|污损|待修|修补中", _("导入，记为损坏待修"), KEEP, KEEP),
    ),
    others="光盘|附件|书签|封套|腰封|标签|条码|借书证",
    name_field="title",
)
