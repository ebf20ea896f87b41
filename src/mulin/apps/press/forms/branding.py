"""The form for a community's logo: name, English name, hue and motif."""

from __future__ import annotations

from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext_lazy as _

from mulin.core.i18n.language import choose_localized_name
from mulin.engines import identity
from mulin.engines.identity.colour import format_hex_colour

HUE_SWATCH_HTML = (
    '<svg class="swatch" viewBox="0 0 24 24" aria-hidden="true" focusable="false">'
    '<circle cx="12" cy="12" r="12" fill="{}"/></svg><span>{}</span>'
)
MOTIF_SWATCH_HTML = (
    '<svg class="swatch swatch--motif" aria-hidden="true" focusable="false"><use href="{}#{}"></use></svg>'
    "<span>{}</span>"
)
HUES = {
    0: _("玫红"),
    22: _("石榴红"),
    45: _("砖红"),
    65: _("桂棕"),
    85: _("琥珀"),
    105: _("橄榄"),
    125: _("茶绿"),
    145: _("竹绿"),
    165: _("松绿"),
    180: _("青绿"),
    200: _("湖青"),
    225: _("海蓝"),
    250: _("天蓝"),
    270: _("靛蓝"),
    290: _("青莲"),
    310: _("紫藤"),
    335: _("紫红"),
}


class LogoForm(forms.Form):
    """The form for a community's name, English name, hue and motif."""

    name = forms.CharField(label=_("名称"), max_length=identity.LONGEST)
    name_en = forms.CharField(label=_("英文名"), required=False, max_length=identity.LONGEST_EN)
    hue = forms.TypedChoiceField(label=_("颜色"), coerce=int, widget=forms.RadioSelect)
    motif = forms.ChoiceField(label=_("图案"), widget=forms.RadioSelect)
    based_on = forms.IntegerField(widget=forms.HiddenInput, required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        current_hue = str(self.data.get("hue") or self.initial.get("hue", ""))
        hues = dict(HUES)
        # A valid hue that is not among the presets stays selectable, as the current colour.
        if current_hue.isdecimal() and int(current_hue) < 360:
            hues.setdefault(int(current_hue), _("当前颜色"))

        hue_choices = [
            (hue, format_html(HUE_SWATCH_HTML, format_hex_colour(identity.palette(hue).main), name))
            for hue, name in hues.items()
        ]
        self.fields["hue"].choices = hue_choices  # type: ignore[attr-defined]

        sprite = reverse("press:motifs")
        motif_choices = []
        for motif in identity.MOTIFS.values():
            name = choose_localized_name(motif.name, motif.name_en)
            motif_choices.append((motif.code, format_html(MOTIF_SWATCH_HTML, sprite, motif.code, name)))
        self.fields["motif"].choices = motif_choices  # type: ignore[attr-defined]
