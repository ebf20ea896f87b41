"""Forms to correct how a sheet is read: which sheets, and their header rows."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.other_sheets import list_other_sheet_names, propose_other_sheet
from mulin.apps.sheets.rules.setup import FormSetup, RowMode
from mulin.core.imports.form_outline import build_form_outline, digest_row_roles
from mulin.core.imports.shape_form import ShapeForm

LAST_HEAD_ROW = 200
ROWS_AT_ONCE = 50
MODES = {
    RowMode.PEOPLE: gettext_lazy("一人一行"),
    RowMode.HOUSEHOLDS: gettext_lazy("一户一行"),
    RowMode.MEMBERS: gettext_lazy("按户排列，每个成员一行"),
    RowMode.COUNTS: gettext_lazy("统计表，只填数字"),
    RowMode.ONE: gettext_lazy("一人一表"),
}


class LayoutForm(ShapeForm):
    """A form for the worksheet to fill, its head, labels and rows, and the meaning of a row."""

    sheet = forms.ChoiceField(label=gettext_lazy("要填写的工作表"))
    mode = forms.ChoiceField(label=gettext_lazy("表格类型"))

    def __init__(self, *args: Any, opened: OpenForm, **kwargs: Any) -> None:
        layout = opened.layout
        assert layout is not None  # noqa: S101 - offered for sheets only
        setup = opened.setup
        outline = build_form_outline(opened.data, layout, setup.head_rows, setup.label_column, setup.row_roles)

        super().__init__(*args, outline=outline, **kwargs)
        self.initial = {"sheet": layout.sheet, "mode": setup.source or str(setup.mode)}
        self.opened = opened

        sheets = [layout.sheet] if opened.is_other_sheet else layout.sheets
        self.fields["sheet"].choices = [(name, name) for name in sheets]  # type: ignore[attr-defined]

        # ONE is the mode of a form without a table, and this form is offered only for tables.
        modes: list[tuple[str, Any]] = [(mode.value, label) for mode, label in MODES.items() if mode != RowMode.ONE]
        modes += [(record_type.name, record_type.title) for record_type in opened.record_types]
        self.fields["mode"].choices = modes  # type: ignore[attr-defined]

    def build_setup(self) -> FormSetup:
        """Return the setup with which the file is to be parsed again; another worksheet resets the other overrides."""
        values = self.cleaned_data
        setup = self.opened.setup
        changed_fields = set(self.changed_data)
        if "sheet" in changed_fields:
            other_sheets = {name: other for name, other in setup.others.items() if name != values["sheet"]}
            setup = replace(
                setup,
                sheet=values["sheet"],
                head_rows=None,
                example_rows=None,
                label_column=0,
                kind="",
                query=None,  # another sheet lists other people, who are proposed anew
                others=other_sheets,
                # Bringing existing rows up to date, and replacing the printed title, were chosen for the former sheet.
                update_rows=False,
                title="",
            )
        elif self.changes_shape:
            setup = replace(
                setup,
                head_rows=self.shape.head_rows,
                label_column=self.shape.label_column,
                row_roles=digest_row_roles(self.outline, self.shape),
                example_rows=setup.example_rows if self.shape else None,
            )

        if "mode" in changed_fields:
            source = "" if values["mode"] in MODES else values["mode"]
            setup = replace(setup, mode=RowMode.RECORDS if source else values["mode"], source=source)
            if replace(self.opened, setup=setup).listed_table:  # what the title says of residents does not hold
                setup = replace(setup, query="")
            elif self.opened.listed_table:
                setup = replace(setup, query=None)

        # `kind` tells the parser how to read the rows that a table already has: as a list ("rows") or as a count
        # table ("counts"). A table of the kind "blank" has no rows, so there is nothing to override.
        if "mode" in changed_fields and self.opened.layout and self.opened.layout.kind != "blank":
            kind = "counts" if values["mode"] == RowMode.COUNTS else "rows"
            setup = replace(setup, kind=kind, label_column=setup.label_column if kind == "counts" else 0)

        # `checked` records that a worker has reviewed the layout, so the parser's doubts are no longer shown.
        return replace(setup, checked=True)


class OtherSheetsForm(forms.Form):
    """A form to choose the further sheets that are filled in the same go."""

    sheets = forms.MultipleChoiceField(
        label=gettext_lazy("同时填写的工作表"), widget=forms.CheckboxSelectMultiple, required=False
    )

    def __init__(self, *args: Any, opened: OpenForm, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.opened = opened
        self.initial = {"sheets": list(opened.setup.others)}
        self.fields["sheets"].choices = [(name, name) for name in list_other_sheet_names(opened)]  # type: ignore[attr-defined]

    def clean_sheets(self) -> dict[str, FormSetup]:
        """Return each chosen sheet's setup, refusing one that holds no table."""
        setups = {}
        for name in self.cleaned_data["sheets"]:
            if name in self.opened.setup.others:
                setups[name] = self.opened.setup.others[name]
            elif other_sheet := propose_other_sheet(self.opened, name):
                setups[name] = other_sheet.setup
            else:
                raise forms.ValidationError(_("“%(sheet)s”中没有可填写的表格。") % {"sheet": name})

        return setups
