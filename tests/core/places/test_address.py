import pytest

from mulin.core.places.address import Address, normalize_address_number, parse_address


@pytest.mark.parametrize(
    "text",
    [
        "3-201",
        "３－２０１",
        "3—201",
        "3幢201",
        "3 幢 201 室",
        "三幢二〇一室",
        "3号楼201",
        "3#201",
        "第3幢201户",
        "03-0201",
        "3幢2楼201室",
        "3号楼二层201",
    ],
)
def test_spellings_of_one_door_are_parsed_alike(text):
    assert parse_address(text) == Address("3", "201")


@pytest.mark.parametrize(
    "text", ["3栋2单元201", "3栋2单元2楼201", "3-2-201", "３栋２单元－２０１室", "三栋二单元二百零一"]
)
def test_address_with_an_entrance_is_parsed(text):
    assert parse_address(text) == Address("3", "201", unit="2")
    assert parse_address(text).code == "2-201"


@pytest.mark.parametrize(
    ("text", "house", "door"), [("六组1号", "6", "1"), ("十二组三十号", "12", "30"), ("6-1", "6", "1")]
)
def test_villages_count_by_group(text, house, door):
    assert parse_address(text) == Address(house, door)


def test_a_compound_may_stand_in_front():
    assert parse_address("桂花苑3幢201") == Address("3", "201", compound="桂花苑")
    assert parse_address("桂花苑-3-201") == Address("3", "201", compound="桂花苑")
    assert parse_address("二〇二五小区3-201").compound == "二〇二五小区"


@pytest.mark.parametrize("text", ["12幢", "12", "12幢3楼", "第十二号楼"])
def test_building_without_a_door_is_parsed(text):
    assert parse_address(text) == Address("12")


@pytest.mark.parametrize("text", ["3a幢201", "3A-201", "３Ａ幢２０１"])
def test_building_letters_are_normalized(text):
    assert parse_address(text).building == "3A"


@pytest.mark.parametrize(
    "text", ["", "   ", "随便写的", "--", "👵", "3-", "𠮷", "张三家隔壁那家", "123456-1", "x" * 500, "1" * 500]
)
def test_text_without_an_address_gives_none(text):
    assert parse_address(text) is None


@pytest.mark.parametrize("text", ["3幢2楼1号", "3幢2楼301"])
def test_a_floor_that_the_number_does_not_repeat_is_no_entrance(text):
    assert parse_address(text) is None


@pytest.mark.parametrize(
    ("text", "digits"), [("十", "10"), ("二十", "20"), ("一百", "100"), ("一百二十三", "123"), ("两百零五", "205")]
)
def test_chinese_numerals_are_converted(text, digits):
    assert normalize_address_number(text) == digits


@pytest.mark.parametrize(
    "text",
    [
        "3组1、2号",
        "3组53、4号",
        "3组1，2号",
        "3组一、二号",
        "3组1、二号",
        "3组一二号",
        "3组1号、2号",
        "3组1和2号",
        "3组1/2号",
        "3组1 2号",
        "3组1~2号",
        "3组1.2号",
        "3组51号附1号",
        "3组51号之一",
        "1、2组",
        "1/2组",
        "3和4幢",
        "3-4幢",
        "3 4幢",
        "3幢1/2号",
        "3幢201、202",
        "3幢201-202",
        "3-201/202",
        "3-201 202",
        "3-201室202室",
        "3幢201(2)",
        "3,201",
        "3幢二三十号",
        "3幢东单元201",
        "3幢-1层101",
        "3幢负一层101",
        "3幢地下室1",
        "3幢201对面202",
        "3幢4幢201",
        "3组12号-1",
        "3组甲12号",
        "3弄5号",
        "3#2#201",
        "3_201",
        "1号、2号",
        "3-2-5-2",
    ],
)
def test_two_numbers_never_become_one_door(text):
    assert parse_address(text) is None


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("三 二零一", Address("3", "201")),
        ("3 2 201", Address("3", "201", unit="2")),
        ("3幢2/201", Address("3", "201", unit="2")),
        ("3幢2单201", Address("3", "201", unit="2")),
        ("3幢2单元（201）", Address("3", "201", unit="2")),
        ("3幢二零幺", Address("3", "201")),
        ("5社7号", Address("5", "7")),
        ("3组52-1号", Address("3", "52-1")),
        ("3幢2单元", Address("3")),
        ("1号院3幢201", Address("3", "201", compound="1号院")),
        ("二组团3幢201", Address("3", "201", compound="二组团")),
    ],
)
def test_each_number_is_read_as_building_entrance_or_door(text, expected):
    assert parse_address(text) == expected
