"""Without the compiled loops the same is proven."""

from mulin import compiled
from mulin.engines import siting
from mulin.engines.siting import kernel
from tests.engines.siting.sample_problems import generate_walk_times


def test_turned_off_numpy_proves_the_same(monkeypatch):
    cost, people = generate_walk_times(6)
    monkeypatch.setenv("MULIN_KERNEL", "0")
    compiled.load_c_library.cache_clear()

    assert kernel.load_siting_c_library() is None

    numpy_plan = siting.p_median(cost, 3, weight=people)
    monkeypatch.delenv("MULIN_KERNEL")
    compiled.load_c_library.cache_clear()
    assert numpy_plan.proven
    assert numpy_plan.value == siting.p_median(cost, 3, weight=people).value
