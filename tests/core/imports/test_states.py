"""Which words of a list are asked about, because they may say that a row has ended.

Each kind of list has its own status words, such as 去世 (died) for residents and 丢失 (lost) for books. Cells that come
down to the same word share one question, whose key is "state:<heading>:<word>". A question offers these answers:

- The code of an ending, such as "ended" or "lost", imports the rows as having ended in that way.
- "skip" leaves the rows out.
- "keep" imports them and ignores the word.
- "back" returns them to be checked. A list of residents offers it for a plain word of a death or of moving out.
"""

import pytest

from mulin.core.imports.registry import IMPORT_TYPES
from tests.core.imports.import_runner import prepare_draft

FIRST_HEADINGS = {"books": "书名", "voices": "内容", "contracts": "承租方"}
KINDS_ABOUT_PEOPLE = {"people", "helpers", "homes", "stakes", "logins"}

pytestmark = pytest.mark.django_db  # a list of assets is compared with the stored ones


def prepare_draft_with_column(kind, head, *cells, answers=None):
    """Prepare a list whose last column is `head`, with one row for each cell, beginning on line 2."""
    name_heading = "姓名" if kind in KINDS_ABOUT_PEOPLE else "名称"
    first_heading = FIRST_HEADINGS.get(kind, name_heading)
    rows = "".join(f'某{number},1,"{cell}"\n' for number, cell in enumerate(cells))
    return prepare_draft(kind, f"{first_heading},股数,{head}\n{rows}", answers)


def list_status_questions(draft):
    return [key for key in draft.asked_questions if key.startswith("state:")]


def list_choice_values(question):
    return [value for value, _label in question.choices]


def test_every_import_type_has_ending_words():
    assert len(IMPORT_TYPES) == 13
    assert [kind.code for kind in IMPORT_TYPES.values() if not kind.statuses.endings] == []


@pytest.mark.parametrize(
    ("kind", "head", "cell", "word", "offered"),
    [
        # In a status column (状态), a cell that is a single word stays whole.
        ("people", "人员状态", "已故", "已故", "ended skip keep back"),
        ("people", "状态", "走了", "走了", "ended skip keep"),  # "gone" is no plain word of a death or a move
        ("homes", "帮扶状态", "已结案", "已结案", "ended skip keep"),
        ("books", "馆藏状态", "丢失", "丢失", "lost skip keep"),
        ("books", "馆藏状态", "剔旧", "剔旧", "withdrawn skip keep"),
        ("facilities", "营业状态", "已停业", "已停业", "ended skip keep"),
        ("voices", "办理状态", "已办结", "已办结", "answered skip keep"),
        ("voices", "工单状态", "已撤单", "已撤单", "withdrawn skip keep"),
        # A cell with a date or with punctuation is read like a remark (see below).
        ("people", "状态", "2024.3死亡", "死亡", "ended skip keep back"),
        ("units", "登记状态", "吊销，未注销", "吊销", "ended skip keep"),
        # For an unknown word, every ending of that kind of list is offered.
        ("people", "户籍状态", "2", "2", "ended died skip keep"),
        ("people", "是否死亡", "待核实", "待核实", "ended died skip keep"),
        ("books", "状态", "X", "x", "lost withdrawn broken skip keep"),
        ("voices", "办理状态", "退回", "退回", "answered withdrawn skip keep"),
        # In a yes/no column (是否…) or a date column (迁出日期), a "no" is 否, and a tick or a date becomes 是.
        ("people", "是否在世", "否", "否", "ended skip keep back"),
        ("logins", "是否在职", "否", "否", "ended skip keep"),
        ("people", "是否已注销", "√", "是", "ended skip keep back"),
        ("people", "迁出日期", "2025-03-01", "是", "ended skip keep back"),
        # A remark (备注) about a resident, a helper or a member ("stakes") keeps the whole clause that has the status
        # word, so that a spouse's death is not taken for the person's own.
        ("people", "备注", "亡", "亡", "ended skip keep back"),
        ("people", "备注", "随儿子迁出", "随儿子迁出", "ended skip keep back"),
        ("people", "备注", "独自在家去世", "独自在家去世", "ended skip keep back"),
        ("people", "备注", "死亡停发补贴", "死亡停发补贴", "ended skip keep back"),
        ("people", "备注", "人不在了", "人不在了", "ended skip keep back"),
        ("people", "备注", "上月往生", "上月往生", "ended skip keep back"),
        ("people", "备注", "去上海定居", "去上海定居", "ended skip keep"),  # no plain word of moving out
        ("stakes", "备注", "死亡，儿子继承", "死亡", "kept skip keep"),  # "kept": the household keeps the shares
        # That clause loses dates, fillers (已, 不幸, 将户口, 户口) and a destination that follows the status word.
        ("people", "备注", "电话核实已死亡", "电话核实死亡", "ended skip keep back"),
        ("people", "备注", "家属告知已去世", "家属告知去世", "ended skip keep back"),
        ("people", "备注", "已搬至女儿家", "搬至", "ended skip keep back"),
        ("people", "备注信息", "已将户口迁出", "迁出", "ended skip keep back"),
        ("helpers", "备注", "已退出", "退出", "ended skip keep"),
        ("stakes", "备注", "已退股", "退股", "skip keep"),  # an import cannot record this ending
        # The answers depend on the status word alone (迁出), even if the clause denies it (未).
        ("people", "备注", "户口未迁出", "未迁出", "ended skip keep back"),
        # An 已 stays where it is part of the status word itself, as in 已没 and 房屋已卖.
        ("people", "备注", "人已没", "人已没", "ended skip keep back"),
        ("people", "备注", "房屋已卖", "房屋已卖", "ended skip keep"),  # a sold house is no plain word of moving out
        # A clause of up to three characters just before that clause is kept as its subject.
        ("people", "备注", "低保户，去年不幸病逝", "低保户病逝", "ended skip keep back"),
        ("people", "备注", "女，在儿子家去世", "女在儿子家去世", "ended skip keep back"),
        ("people", "备注", "老伴，2020年去世", "老伴去世", "ended skip keep back"),
        # In a list of residents, a column about another topic is read as a remark too.
        ("people", "核实意见", "已去世", "去世", "ended skip keep back"),
        ("people", "低保状态", "注销", "注销", "ended skip keep back"),
        ("people", "人员类别", "死亡", "死亡", "ended skip keep back"),
        ("people", "健康状况", "死亡", "死亡", "ended skip keep back"),
        # A heading that names another person may still be about the row: the head of a household has a row too.
        ("people", "户主状态", "已故", "已故", "ended skip keep back"),
        ("people", "子女情况", "随儿子迁出", "随儿子迁出", "ended skip keep back"),
        # Of a remark about anything but a person, only the first status word remains.
        ("facilities", "备注", "春节后已关闭", "关闭", "ended skip keep"),
        ("facilities", "备注", "经营不善倒闭", "倒闭", "ended skip keep"),
        ("books", "备注", "读者不慎遗失，已赔", "遗失", "lost skip keep"),
        ("assets", "备注", "2023年已报废", "报废", "gone skip keep"),
        # Both 已拆 and 拆除 are status words, and 已拆 begins first. An import cannot record this ending.
        ("places", "备注", "2024年已拆除", "已拆", "skip keep"),
    ],
)
def test_a_word_that_may_end_a_row_is_asked_about(kind, head, cell, word, offered):
    draft = prepare_draft_with_column(kind, head, "", cell)

    question = draft.asked_questions[f"state:{head}:{word}"].question
    assert list_choice_values(question) == offered.split()
    assert f"“{head}”的内容为“{cell}”（第 3 行）" in question.text


@pytest.mark.parametrize(
    ("kind", "head", "cells"),
    [
        # The cell names an ordinary state, or denies an ending.
        ("people", "状态", "正常 在住 常住 外出务工 人户分离 未迁出 — 无 正常（独居）"),
        ("people", "是否死亡", "否 无"),
        ("books", "馆藏状态", "在馆 借出 在架"),
        ("facilities", "状态", "营业中 正常营业"),
        ("units", "登记状态", "存续 在业 存续（在营、开业、在册）"),
        ("voices", "办理状态", "办理中 待受理 已派单 未办结"),
        ("assets", "使用状态", "自用 闲置 已出租"),
        ("contracts", "合同状态", "履行中 正常"),
        # The cell says something else about a resident, who is still one.
        ("people", "备注", "2019年从荷塘村迁至本社区 独居 党员 脑卒中 电梯故障"),
        ("people", "婚姻状态", "丧偶 离异"),
        ("people", "是否在职", "否"),
        ("people", "是否常住", "否"),
        # The heading asks only for the state of a relative.
        ("people", "配偶状态", "已故 离异"),
        ("people", "配偶是否在世", "否"),
        ("homes", "子女是否死亡", "是"),
        ("stakes", "配偶生存状况", "已故"),
        # The remark is not about the end of the book itself.
        ("books", "备注", "光盘丢失 某某捐赠"),
        # A remark with a day or a time gives opening hours, unless it also says 已 (already).
        ("facilities", "备注", "周一闭馆 晚上10点关门 春节停业"),
        # The ending is only requested, planned or possible, or is that of an earlier contract.
        ("voices", "备注", "请于5日内办结"),
        ("assets", "备注", "拟报废 待处置"),
        ("contracts", "备注", "到期续租 欠租三个月可解除 如遇征收，合同自动终止 原合同已解除"),
    ],
)
def test_a_harmless_word_is_not_asked_about(kind, head, cells):
    draft = prepare_draft_with_column(kind, head, *cells.split())
    assert list_status_questions(draft) == []


def test_an_ended_lease_is_not_imported_unasked():
    draft = prepare_draft_with_column("contracts", "合同状态", "已解除")
    assert [question.key for question in draft.open_questions] == ["state:合同状态:已解除"]


def test_thousands_of_remarks_make_one_question_for_each_word():
    findings = ["情况良好", "已去世", "已迁出"] * 1000
    remarks = [f"第{number}次走访，{finding}" for number, finding in enumerate(findings)]

    draft = prepare_draft_with_column("people", "备注", *remarks)

    assert list_status_questions(draft) == ["state:备注:去世", "state:备注:迁出"]


def test_a_widow_and_a_death_get_different_answers():
    remarks = ("老伴2019年去世", "老伴去世", "已于2024年3月去世", "去世了")
    draft = prepare_draft_with_column(
        "people", "备注", *remarks, answers={"state:备注:老伴去世": "keep", "state:备注:去世": "ended"}
    )

    assert list_status_questions(draft) == ["state:备注:老伴去世", "state:备注:去世"]
    ended_lines = [line for line, texts in draft.sheet.texts.items() if texts.get("ended")]
    assert ended_lines == [4, 5]  # the last two remarks


def test_a_spouses_death_does_not_hide_the_residents_own():
    draft = prepare_draft("people", "姓名,配偶状态,备注\n孙一,已故,已去世\n孙二,已故,\n")

    assert list_status_questions(draft) == ["state:备注:去世"]
    assert draft.unread_columns == ["配偶状态"]


def test_rare_remarks_that_share_a_question_cannot_all_be_called_deaths():
    surnames = [chr(0x4E00 + number) for number in range(100, 140)]  # 40 different Chinese characters
    remarks = [f"{surname}某告知去世" for surname in surnames]

    draft = prepare_draft_with_column("people", "备注", *remarks)

    keys = list_status_questions(draft)
    assert len(keys) == 31  # 30 remarks have a question of their own, and the rest share the last
    shared_question = draft.asked_questions[keys[-1]].question
    assert list_choice_values(shared_question) == ["skip", "keep", "back"]


def test_the_rare_words_of_a_state_column_share_a_question_that_other_words_do_not_inherit():
    words = [f"代码{number}" for number in range(2000)]
    draft = prepare_draft_with_column("people", "状态", *words, "代码1999")
    keys = list_status_questions(draft)

    # Eight words have a question of their own, led by the one that occurs twice; the other 1,992 share the last.
    assert len(keys) == 9
    assert keys[0] == "state:状态:代码1999"
    shared_key = keys[-1]
    assert "等 1992 行" in draft.asked_questions[shared_key].question.text

    draft_with_other_words = prepare_draft_with_column("people", "状态", *words[1:])
    assert shared_key not in draft_with_other_words.asked_questions


def test_a_row_is_asked_about_once():
    """A status column (状态) goes before a date (死亡日期), and that before a remark (备注).

    孙一 is asked about under 状态, so his date and remark raise nothing. 孙二's status is harmless and his date empty.
    """
    draft = prepare_draft("people", "姓名,备注,死亡日期,状态\n孙一,去世,2025-03-01,死亡\n孙二,去世,,正常\n")
    assert list_status_questions(draft) == ["state:状态:死亡", "state:备注:去世"]


@pytest.mark.parametrize(
    ("answer", "later_questions"),
    [("", []), ("ended", []), ("skip", []), ("keep", ["state:说明:迁出"])],
)
def test_the_next_word_of_a_row_is_asked_about_once_the_first_is_ignored(answer, later_questions):
    draft = prepare_draft("people", "姓名,备注,说明\n孙一,老伴去世,已迁出\n", {"state:备注:老伴去世": answer})
    assert list_status_questions(draft) == ["state:备注:老伴去世", *later_questions]


def test_an_ignored_state_leaves_the_answer_about_a_remark_in_force():
    answers = {"state:状态:报废": "keep", "state:备注:出售": "gone"}
    draft = prepare_draft("assets", "名称,类别,状态,备注\n旧货车,设备,报废,已出售\n", answers)
    assert draft.answers == answers
    assert draft.get_row_text(draft.sheet.lines[0], "state") == "gone"


def test_rows_that_are_left_out_are_named():
    answers = {"state:馆藏状态:丢失": "skip", "state:馆藏状态:剔旧": "keep"}
    sheet = prepare_draft_with_column("books", "馆藏状态", "在馆", "丢失", "剔旧", "丢失", answers=answers).sheet

    assert [line.number for line in sheet.lines] == [2, 4]
    assert sheet.told == ("已按您的选择跳过：第 3、5 行。",)
