"""Without the compiled loops the same is proven."""

from mulin import compiled
from mulin.engines import siting
from mulin.engines.siting import kernel
from tests.engines.siting.sample_problems import generate_walk_times


def test_numpy_proves_the_same_plan_when_the_compiled_loops_are_off(monkeypatch):
    cost, people = generate_walk_times(seed=6)
    monkeypatch.setenv("MULIN_KERNEL", "0")
    compiled.load_c_library.cache_clear()

    assert kernel.load_siting_c_library() is None

    numpy_plan = siting.p_median(cost, p=3, weight=people)
    monkeypatch.delenv("MULIN_KERNEL")
    compiled.load_c_library.cache_clear()
    usual_plan = siting.p_median(cost, p=3, weight=people)

    assert numpy_plan.proven
    assert numpy_plan.value == usual_plan.value
