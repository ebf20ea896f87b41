"""Forms that stand on a resident's page itself."""

import pytest
from django.http import Http404

from mulin.core.workbench import Action, InlineForms

ACTIONS = {"away": Action("请假", lambda _form: None), "back": Action("销假", lambda _form: None)}


@pytest.mark.parametrize(
    ("posted", "bound_action"), [({"do": "back"}, "back"), ({"do": "unknown"}, "away"), ({}, "away")]
)
def test_post_binds_the_named_form_or_else_the_default(rf, posted, bound_action):
    page_forms = InlineForms(rf.post("/", posted), ACTIONS, default_post="away")

    assert [name for name in ACTIONS if page_forms.get_form(name).is_bound] == [bound_action]


def test_unknown_button_is_not_found_without_a_default(rf):
    with pytest.raises(Http404):
        InlineForms(rf.post("/", {"do": "unknown"}), ACTIONS)
