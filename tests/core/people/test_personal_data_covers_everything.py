"""Every model of the project is part of a person's copy and erasure, or says why nobody can be found in it.

Each app registers stores of personal data. A store lists and erases what some models hold about a person, and names
these models in `covers`. The reasons in `NOBODY` also call a store a "part".
"""

from __future__ import annotations

from django.apps import apps

from mulin.core.people import personal_data

# models in which nobody can be found, and why
NOBODY = {
    "records.Series": "a counter of numbers",
    "records.Restore": "times of restores and counts of skipped numbers",
    "records.Thread": "titles are written by workers about things, and are public; who is meant is said by the app",
    "records.Chain": "heads of chains",
    "records.SealKey": "random keys; each goes with the sealed text that a part covers",
    "records.Findable": "what texts are found by; each goes with the text that a part covers",
    "records.Measured": "sums of a month and a place",
    "records.Day": "heads of chains",
    "records.Once": "random tokens and register numbers; gone after days",
    "records.Appraisal": "register numbers of archives; who listed them is a reference to a login",
    "records.ArchivesDue": "names of classes of archives",
    "records.RetentionRule": "settings; who set them is a reference to a login",
    "people.Edit": "who of the staff wrote the roll and when, but not about whom",
    "people.MarkKind": "what is kept and why, public; who proposed and approved it are references to logins",
    "people.ErasedCount": "numbers of a community and a day; the worker is a reference",
    "places.Place": "streets, houses and doors; who lives there is said by people.Person",
    "places.PlaceChange": "names of places, and for an undo the keys and paths of the rows that followed",
    "places.Grid": "a name, a public telephone and a reference to a login",
    "places.GridPlace": "which places belong to a grid",
    "rounds.HandOut": "a way, a worker and a day; whom it concerns is said by rounds.Row",
    "rounds.Reminder": "a column, a worker and a number of days",
    "rounds.Table": "a name, a day and columns; who is in it is said by rounds.Row",
    "places.Survey": "ways of a map",
    "places.MapPicture": "a map of the neighbourhood and its scale",
    "places.PicturePin": "where a building or facility was clicked",
    "places.DeclaredAbsence": "a kind of facility or a wall that is not there",
    "places.WayEdit": "gates, paths and stairs; who set them is a reference to a login",
    "places.MapVersion": "a random token",
    "places.FormerHours": "the earlier opening hours of a facility",
    "notifications.SavedChannel": "encrypted accounts of gateways and addresses for alarms; no resident",
    "notifications.ChannelHealth": "times, a cause and the error code of a provider",
    "notifications.Setback": "the title of an activity, a meeting, a station or a thing, and a cause",
    "records.Money": "public sums of a thread; its form asks for no names",
    "places.Need": "names of everyday needs",
    "places.Facility": "shops, clinics and parks, with their public telephone",
    "access.OneTimeLink": "links for the staff of a unit, as MACs",
    "access.ApiKey": "keys of programs, as MACs, with the name of a unit or a firm",
    "access.Attempt": "counters; whom they are about is a MAC",
    "access.LookSeal": "hashes over hours of looks",
    "access.LookTombstone": "hashes over looks that are gone",
    "meetings.Meeting": "what was called and decided, in public words",
    "meetings.AgendaItem": "what a meeting takes up, in public words",
    "meetings.Minutes": "what was said and decided, in public words",
    "meetings.LocalFigures": "public rules",
    "meetings.ProcedureVersion": "public rules",
    "deliberation.Count": "how many hands and ballots",
    "deliberation.Duty": "what a unit owes, in public words",
    "deliberation.Resolution": "what was resolved, in public words",
    "deliberation.ResolvedMatter": "register numbers",
    "deliberation.Series": "which meetings belong together",
    "deliberation.SeriesStep": "which meetings belong together",
    "collective.Books": "a group and how often it posts",
    "collective.Asset": "public property, with the name of whoever keeps it by office",
    "collective.Contract": "a public contract; its tenant is typed as the paper names her, and archived with it",
    "collective.Amendment": "public figures of a contract, with their public reason",
    "collective.Payout": "sums; the portions are covered",
    "collective.Statement": "what was public on a day; of members only the uuids of their stakes",
    "collective.LocalRule": "public rules",
    "election.Election": "a body, a day and a room",
    "election.Box": "names of stations and the places they serve",
    "election.Table": "a number; who sits there is covered",
    "election.Sheet": "marks of secret ballots; a name written in is published with the result",
    "governance.Demand": "a public topic and counts; who signed is covered",
    "governance.Mandate": "what an assembly resolved, in public words",
    "governance.Review": "how many were present; the ratings are covered",
    "culture.Occasion": "a time, a place and a sum; who wrote the roll is a reference",
    "nearby.Errand": "what can be done at a facility",
    "nearby.MapFile": "ways and place names of a public map",
    "nearby.Picture": "photos of doors and steps",
    "nearby.Study": "where something new should stand; its proof counts people by building and never says who",
    "nearby.Report": "what is wrong with a shop; nobody is named, and the words go when somebody has looked",
    "records.DayCorrection": "two days, and the login that corrected the first",
    "records.CalendarDay": "holidays",
    "care.Run": "references of assessments and helpers, which are covered; nobody is found in it without them",
    "culture.Association": "public words about a group; its members, officers and telephone are covered",
    "culture.YearAccount": "sums",
    "culture.FilingRule": "public rules",
    "culture.Upload": "how much of a file has come",
    "press.Article": "public words, looked at by a second person; who is on a photo is covered",
    "press.Method": "a way of working, written for everybody; nobody is named in it",
    "press.Revision": "what an article said before",
    "press.Review": "what a colleague wants changed in an article",
    "press.Identity": "name, colour and picture of a community; who chose them is a reference to a login",
    "press.Sign": "where a sign stands and where it points; who made it is a reference to a login",
    "press.Issue": "what was printed, in public words; who is named in it agreed, and is taken out on erasure",
    "press.Permit": "what the front page has to say about its publisher",
    "press.Slot": "what editors decided about pieces in public words",
    "press.Page": "pictures of printed pages",
    "press.Output": "which files were printed",
    "press.Correction": "what was wrong in a printed piece, in public words",
    "sharing.Station": "a facility and a group",
    "sharing.Item": "books and things, in public words",
    "sharing.Copy": "where a thing lies; who has it is covered with the loan",
    "sharing.Box": "where books travel",
    "sharing.Rule": "public rules",
    "sharing.Stocktake": "figures of a station",
    "sharing.Sighting": "barcodes of things; a scanned card is not kept",
    "timebank.Account": "a number and a balance; her copy gives them with her card",
    "timebank.Posting": "numbers and references; her copy gives her lines with her card",
    "timebank.Head": "number and hash of the last row",
    "timebank.Clearing": "sums between communities; who drew them up is a reference",
    "timebank.Goods": "a price list",
    "timebank.RuleSet": "public rules",
    "reports.Brief": "public words about things; quotations are read from the voices, which are covered",
    "reports.SummaryDownload": "figures without any typed text; who downloaded them is a reference",
    "reports.MonthSubmission": "register numbers; who handed the report in is a reference",
    "reports.SummaryLine": "what staff write about their work; an erasure finds a name in it as a trace",
    "reports.SummaryOutline": "headings and a signature",
    "reports.MonthNote": "what the office writes about the figures of a month",
    "voice.PetitionRule": "public rules",
    "privacy.Controller": "the office and its public contact",
    "privacy.Sheet": "figures and findings about ways of working; it names staff in their office, no resident",
    "voice.EmergencyPhones": "telephones of posts, without names; no resident",
    "voice.RateRule": "public rules",
    "voice.ResponseClass": "public rules",
    "voice.Round": "counts of a matter",
    "surveys.Survey": "questions and results in public words, whole numbers of ten people and more",
    "surveys.PopulationFigure": "how many people, never who",
    "diary.DiaryHandOver": "which login may read the diary of which other",
    "sheets.RememberedForm": "headings and a blank file; a file that may name anybody is not kept",
    "sheets.Collection": "a blank file",
    "circulars.Circular": "what the office asks of its communities; who sent it is a reference to a login",
    "circulars.Answer": "what a community has answered; its rows are in a form or a table, which are covered",
    "circulars.File": "a document of the office or a community; its form asks for no list of residents",
    "sheets.Fill": "a file that may name anybody is encrypted under a browser's key; it and the answers go after a day",
    "voice.Route": "units and places",
    "voice.Sheet": "codes of printed forms; whose voice it was printed for is covered with the voice",
    "voice.Category": "names and words of categories",
    "voice.ProblemKind": "names and words of kinds",
    "voice.Decision": "which category a worker chose for a public matter",
    "voice.Learnt": "weights of pieces of up to three characters; emptied the night after words it had read are erased",
    "voice.VoiceLink": "ties a voice to a matter; the voice is covered",
    "voice.Dispatch": "what a unit was told, and its mobile; digests of a report's texts end with its key",
    "voice.UnitContact": "addresses of a unit, without names; no resident",
    "voice.Assistance": "which unit helps with a matter",
    "voice.NextStep": "which staff or unit must act on a matter; no resident",
    "voice.Escalation": "when an overdue matter was to be reported upwards",
    "voice.FormerPlace": "the community or building in which a register number lay; no door",
    "takedowns.TextReview": "a register number, and a reference to the login that checked its texts",
    "voice.Commitment": "what a unit promised, in public",
    "imports.Import": "names of files, who brought them, and figures",
    "imports.Made": "keys of rows that a list made; nobody is found in it without them",
    "imports.RememberedLayout": "codes of choices, under keyed digests of headings and values",
    "checklist.Setup": "when setting up began and ended",
    "district.Street": "a street's name, address and counts",
    "district.WitnessedCode": "the check codes of days",
    "district.Alarm": "about a street's register; its form asks for no names, and who acknowledged is a reference",
    "district.MethodCard": "a published method card",
    "district.Offer": "a published method card",
    "district.Delivery": "which street was offered which card",
    "worklog.TemporaryFile": "an upload or a ZIP that only its owner reads, deleted after a day",
    "jobs.Job": "ids and figures only, checked when they are written",
    # of Django itself
    "auth.Permission": "names of rights",
    "auth.Group": "not used",
    "contenttypes.ContentType": "names of models",
}


def list_model_labels() -> set[str]:
    return {model._meta.label for model in apps.get_models(include_auto_created=True)}


def list_covered_labels() -> set[str]:
    return {label for store in personal_data.list_personal_data_stores() for label in store.covers}


def test_every_model_is_covered_or_has_a_reason() -> None:
    uncovered_labels = {
        label
        for label in list_model_labels() - list_covered_labels() - set(NOBODY)
        if not apps.get_model(label)._meta.auto_created
    }
    assert not uncovered_labels, "a model that may hold a person: cover it in a store, or say why it holds nobody"
    assert not list_covered_labels() & set(NOBODY), "a reason for a model that a store covers"
    assert not list_covered_labels() - list_model_labels(), "a store covers a model that is not there"
    assert not set(NOBODY) - list_model_labels(), "a reason for a model that is not there"


def test_whatever_points_at_a_person_is_covered() -> None:
    """A model with a relation to a personal model must be covered by a store; a reason in `NOBODY` is not enough."""
    # The exceptions only belong to a resident's report (a voice) or to a sealed text, and those are covered.
    exempt_labels = {"voice.VoiceLink", "voice.Sheet", "records.SealKey"}
    personal_labels = {"people.Person", "access.Login", "voice.Voice", "records.Sealed"}
    referring_labels = set()
    for model in apps.get_models():
        for field in model._meta.get_fields():
            is_declared_relation = not field.auto_created and field.is_relation
            if not is_declared_relation:
                continue
            target_meta = getattr(field.related_model, "_meta", None)  # a generic foreign key has no one target
            if target_meta and target_meta.label in personal_labels:
                referring_labels.add(model._meta.label)

    assert {"voice.Voice", "meetings.Attendance", "access.Card", "people.Consent"} <= referring_labels
    assert not referring_labels - list_covered_labels() - exempt_labels


def test_the_person_herself_goes_last_and_every_part_has_a_title() -> None:
    ranks = {store.name: store.rank for store in personal_data.list_personal_data_stores()}
    assert max(ranks, key=lambda name: ranks[name]) == "people"
    assert len(ranks) == len(set(ranks.values())), "two stores of the same rank have no order"
    assert all(str(store.title) for store in personal_data.list_personal_data_stores())
