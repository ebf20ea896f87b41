"""The messages that the text benchmark uses: read from the data folder, or generated from word lists."""

from __future__ import annotations

import csv
import random
import re
import statistics
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import openpyxl

from mulin.bench import Missing, Options
from mulin.engines.text import Example, Message
from mulin.engines.text.ngrams import normalize_without_spaces

# The search patterns of the three topics that `generate_topic_messages` plants.
SYNTHETIC_PATTERNS = ((r"海棠湾", r"搅拌"), (r"银杏苑", r"电梯"), (r"鹭洲", r"渡口|渡船"))


def get_benchmark_messages_folder(options: Options) -> Path:
    folder = (options.data or Path()) / "messages"
    if not folder.is_dir():
        raise Missing(f"{options.data} 里没有 messages 文件夹")
    return folder


def load_training_data(options: Options) -> tuple[list[Example], dict[str, list[str]]]:
    """Return the deduplicated labelled examples and the taxonomy words of each label."""
    examples: list[Example] = []
    words: dict[str, list[str]] = {}
    if options.data:
        folder = get_benchmark_messages_folder(options)
        for name in ("full_messages_labelled.csv", "details_labelled.csv", "titles_labelled.csv"):
            if (folder / name).exists():
                examples += read_labelled_csv(folder / name)
        if (folder / "taxonomy_3_levels.xlsx").exists():
            for label, second_level, third_level in _read_xlsx_rows_below_heading(folder / "taxonomy_3_levels.xlsx"):
                words.setdefault(str(label), []).append(f"{second_level}{third_level}")

    if "train" in options.files:
        examples += read_labelled_csv(options.files["train"])
    has_own_files = "train" in options.files or "test" in options.files
    if not examples and not has_own_files:
        examples = _generate_labelled_examples(3000)

    distinct_examples = _drop_duplicate_texts(examples)
    if not distinct_examples:
        raise Missing("没有带类别的留言：要 --train 文件或 --data 文件夹")

    labels = {example.label for example in distinct_examples}
    return distinct_examples, {label: label_words for label, label_words in words.items() if label in labels}


def _drop_duplicate_texts(examples: Sequence[Example]) -> list[Example]:
    """Keep only the first occurrence of each title and each detail text."""
    seen_texts: set[str] = set()
    distinct_examples = []
    for example in examples:
        title = normalize_without_spaces(example.title)
        detail = normalize_without_spaces(example.detail)
        new_title = "" if title in seen_texts else example.title
        new_detail = "" if detail in seen_texts else example.detail
        stripped = replace(example, title=new_title, detail=new_detail)
        seen_texts |= {title, detail}
        if stripped.title or stripped.detail:
            distinct_examples.append(stripped)

    return distinct_examples


def read_labelled_csv(path: Path) -> list[Example]:
    with path.open(encoding="utf-8-sig", newline="") as file:
        rows = list(csv.DictReader(file))

    headings = set(rows[0]) if rows else set()
    if "label" not in headings or headings.isdisjoint({"title", "detail", "text"}):
        raise Missing(f"{path} 要有表头 label 和 title、detail、text 之一")

    # A `text` column stands for the title if its texts are mostly short, and otherwise for the detail.
    texts_are_titles = statistics.median(len(row.get("text") or "") for row in rows) <= 40
    examples = []
    for row in rows:
        title = row.get("title") or ""
        detail = row.get("detail") or ""
        text = row.get("text") or ""
        if texts_are_titles:
            title = title or text
        else:
            detail = detail or text
        examples.append(Example(row["label"], title, detail))

    return examples


def _read_xlsx_rows(path: Path) -> Iterator[tuple[Any, ...]]:
    if not path.exists():
        raise Missing(f"没有 {path}")
    yield from openpyxl.load_workbook(path, read_only=True).active.iter_rows(values_only=True)


def _read_xlsx_rows_below_heading(path: Path) -> list[tuple[Any, ...]]:
    return list(_read_xlsx_rows(path))[1:]


def read_topic_test_messages_xlsx(path: Path) -> list[Message]:
    """Read messages from an XLSX file with the columns number, user, title, time and details."""
    messages = []
    time_format = "%Y/%m/%d %H:%M:%S"
    for _number, user, title, time_cell, detail, *_others in _read_xlsx_rows_below_heading(path):
        moment = time_cell if isinstance(time_cell, datetime) else datetime.strptime(str(time_cell), time_format)  # noqa: DTZ007
        messages.append(Message(" ".join(str(detail).split()), str(user), moment, str(title).strip()))
    return messages


def generate_shuffled_messages(originals: Sequence[Message], count: int) -> list[Message]:
    """Generate `count` messages, each from an invented place name and five random sentences of the given ones."""
    rng = random.Random(3)
    sentences = []
    for message in originals:
        sentences += [part for part in re.split("[。!！?？;；]", message.text) if 8 < len(part) < 120]

    kinds = ("小区", "新村", "花园", "苑", "路")
    # Two random Chinese characters and a kind
    places = [
        f"{chr(rng.randrange(0x4E00, 0x5A00))}{chr(rng.randrange(0x4E00, 0x5A00))}{rng.choice(kinds)}"
        for _ in range(4000)
    ]

    messages = []
    for _ in range(count):
        place = rng.choice(places)
        original = rng.choice(originals)
        text = "。".join(rng.choice(sentences) for _ in range(5))
        user = f"u{rng.randrange(60_000)}"
        title = place + original.title[3:]  # the place replaces the first three characters
        messages.append(Message(place + text, user, original.time, title))

    return messages


_SUBJECTS = {
    "城乡建设": "路灯 自来水 下水道 物业费 电梯 违章搭建 绿化带 天然气 房产证 墙面渗水 拆迁安置 小区停车位",
    "环境保护": "油烟 施工噪音 河水发臭 垃圾焚烧 扬尘 污水排放 "
    "养猪场气味 工厂废气 广场音响 土壤污染 秸秆焚烧 渣土车抛洒",
    "交通运输": "公交线路 红绿灯 出租车拒载 断头路 地铁口 网约车 客运班车 斑马线 驾校培训 高速出口 公交刷卡 渡船班次",
    "教育文体": "小学入学 幼儿园收费 课后托管 教师待遇 补习班退费 高考加分 "
    "图书馆开放 健身器材 校服价格 招生划片 学生午餐 体育场馆",
    "劳动和社会保障": "养老金 工伤认定 拖欠工资 社保断缴 失业登记 医保报销 "
    "劳动合同 退休年龄 技能补贴 低保申请 加班费 公积金转移",
    "商贸旅游": "传销窝点 景区门票 超市过期食品 快递丢件 预付卡跑路 宾馆卫生 "
    "网购假货 燃气涨价 农贸市场缺秤 旅行社强制购物 盐业专卖 加油站油品",
    "卫生计生": "医院挂号 疫苗接种 准生证 村卫生室 医生态度 生育补贴 "
    "救护车收费 药品短缺 独生子女证 护士编制 病历复印 体检报告",
}
_STOCK_PHRASES = (
    "一直没人管 说了三次还是老样子 影响老人休息 请尽快处理 邻居们意见很大 "
    "到底归哪个部门 希望给个答复 已经拖了半年 孩子也跟着受罪 大家都盼着解决"
)


def _generate_labelled_examples(count: int, seed: int = 1) -> list[Example]:
    """Generate labelled messages from word lists, one in twelve also naming a subject of any category."""
    rng = random.Random(seed)
    labels = sorted(_SUBJECTS)
    sayings = _STOCK_PHRASES.split()
    all_subjects = [subject for subjects in _SUBJECTS.values() for subject in subjects.split()]

    examples = []
    for index in range(count):
        label = labels[index % len(labels)]
        subject, other_subject = rng.sample(_SUBJECTS[label].split(), 2)
        kind = rng.choice(("村", "社区", "小区", "路"))
        place = f"{rng.choice('东西南北上下新老')}{rng.choice('塘桥坪冲岭湾洲坝')}{kind}"
        second_subject = rng.choice(all_subjects) if rng.random() < 1 / 12 else other_subject
        detail = (
            f"我是{place}的居民，这里的{subject}{rng.choice(sayings)},{second_subject}也一样，{rng.choice(sayings)}。"
        )
        title_subject = second_subject if rng.random() < 1 / 12 else subject
        title = f"{place}{title_subject}问题{rng.choice(sayings)}"
        examples.append(Example(label, title, detail))

    return examples


def generate_topic_messages() -> list[Message]:
    """Generate three topics raised by 50, 40 and 30 people among 800 other messages."""
    rng = random.Random(2)
    start = datetime(2031, 1, 1)  # noqa: DTZ001
    messages = [
        Message(example.detail, f"u{index}", start + timedelta(hours=index), example.title)
        for index, example in enumerate(_generate_labelled_examples(800, seed=5))
    ]

    planted_topics = (
        ("海棠湾小区", "搅拌站噪音 搅拌站粉尘 搅拌站彻夜开工"),
        ("银杏苑", "电梯困人 电梯停运 电梯没人修"),
        ("鹭洲", "渡口停渡 渡口没有雨棚 渡船太挤"),
    )
    for (place, subjects), people in zip(planted_topics, (50, 40, 30), strict=True):
        for index in range(people):
            subject, other_subject = rng.sample(subjects.split(), 2)
            sent_at = start + timedelta(hours=rng.randrange(800))
            text = f"{place}{subject},{other_subject},{rng.choice(_STOCK_PHRASES.split())}。"
            messages.append(Message(text, f"{place}{index}", sent_at, f"{place}{subject}"))

    return messages
