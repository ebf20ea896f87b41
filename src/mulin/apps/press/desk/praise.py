"""The staff page that turns a voice of praise into a draft article."""

from __future__ import annotations

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import praise
from mulin.apps.press.actions.articles import WRITE, ArticleContent
from mulin.apps.press.forms.articles import PraiseForm
from mulin.apps.press.queries import article_display
from mulin.apps.press.rules import article_markup
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action


@declare_page_access(verb=WRITE, post=True)
def start_praise_article(request: Request, number: str) -> HttpResponse:
    """Show the form that drafts an article from a resident's praise (voice); consent is recorded on it later."""
    viewer = request.viewer
    voice = praise.get_readable_voice_thread(number, viewer)

    def save_praise_draft(form: PraiseForm) -> str:
        cleaned = form.cleaned_data
        vocabulary = article_display.build_markup_vocabulary(voice.place_path)
        blocks = article_markup.parse_article_markup(cleaned["text"], vocabulary)
        content = ArticleContent(cleaned["title"], blocks, section=cleaned["section"], byline=viewer.name[:60])
        article = praise.create_praise_article(
            voice=number,
            person=resolve_person_field(form, "who", viewer),
            said=content,
            by=viewer,
            now=timezone.now(),
            key=cleaned["key"],
        )
        return reverse("press:write", args=[article.thread.number])

    note = _("写好后请念给被表扬人听，经本人同意才能刊登。")
    action = Action(
        _("写成好人好事"), save_praise_draft, PraiseForm, note=note, button=_("保存草稿"), success=_("草稿已保存。")
    )
    return serve_action(
        request, ActionSubject(title=voice.number, url=reverse("voice:voice_desk", args=[voice.number])), action
    )
