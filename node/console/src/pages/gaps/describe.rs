//! A gap and its next step in words.

use comity_client::answer::Gap;
use comity_client::wire::text_or_empty;
use comity_client::{GapStep, by_change};
use comity_core::Role;
use comity_core::official::gaps::{GapKind, MissingDetail, Remedy};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Table, Tone};
use crate::pages::list_work::gap_address;
use crate::records::case::source_record;
use crate::records::summary::Excerpt;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    gaps: "Gaps", "Lacunes";
    who: "Name", "Nom";
    what: "Gap", "Lacune";
    next: "Next step", "Étape suivante";
    missing_entry: "Not on the agreed list", "Absence de la liste commune";
    missing_measure: "Measure not recorded", "Mesure non enregistrée";
    missing_detail: "Detail missing from the entry", "Élément manquant dans l’inscription";
    removed: "Removed from an official list", "Retrait d’une liste officielle";
    no_contribution: "State without a proposal or a measure", "État sans proposition ni mesure";
    review_due: "Review due", "Réexamen à effectuer";
    mixed: "Entry that mixes two subjects", "Inscription confondant deux personnes ou entités";
    ignored: "Match that would join two entries", "Rapprochement qui réunirait deux inscriptions";
    duplicate: "Possible duplicate entry", "Doublon possible";
    withdrawn: "Detail withdrawn by an official list", "Élément retiré par une liste officielle";
    moved: "Moved to another programme", "Transfert vers un autre régime";
    no_measure: "All measures have ended", "Toutes les mesures ont pris fin";
    differing: "Measure differs from your list", "Mesure différente de votre liste";
    changed: "Changed on an official list", "Modification sur une liste officielle";
    was_removed: "An amendment may have removed this on purpose. Bring it back only if that no longer stands.",
        "Une modification a pu supprimer cet élément à dessein. Ne le rétablissez que si elle n’est plus justifiée.";
    was_ended: "The state ended its measure on {}, and its list gives no later date.",
        "L’État a levé sa mesure le {}, et sa liste n’indique aucune date postérieure.";
    reconsider: "Check the earlier decision", "Décision antérieure à vérifier";
    unknown: "Unknown to this version", "Inconnu de cette version";
    delisted_before: "Delisted before", "Radiation antérieure";
    new_grounds: "The states seem to have delisted this subject. Propose it again only on new grounds.",
        "Les États semblent avoir décidé sa radiation. Ne faites de nouvelle proposition que pour des motifs \
        nouveaux.";
    new_at_source: "New on an official list", "Nouveau sur une liste officielle";
    by: "sanctioned by {}", "sanctions imposées par {}";
    by_lists: "appears on official lists", "figure sur des listes officielles";
    name: "name: {}", "nom : {}";
    birth_date: "date of birth: {}", "date de naissance : {}";
    nationality: "nationality: {}", "nationalité : {}";
    identifier: "identifier: {}", "identifiant : {}";
    address: "address: {}", "adresse : {}";
    missing_reasons: "reasons: {}", "motifs : {}";
    birth_place: "place of birth: {}", "lieu de naissance : {}";
    remark: "remark: {}", "remarque : {}";
    position: "position: {}", "fonction : {}";
    strong_name: "name that the entry has only as a weak alias: {}", "nom que l’inscription ne donne que comme alias de faible qualité : {}";
    link: "link: {}", "lien : {}";
    since: "as of {}", "à compter du {}";
    partial: "only part of the list was imported, so it may still be there",
        "la liste n’a été importée qu’en partie : l’inscription peut encore y figurer";
    decide_match: "Decide a match first", "Rapprochement à trancher d’abord";
    draft: "Draft a proposal", "Proposition à rédiger";
    draft_again: "Check for new grounds", "Motifs nouveaux à vérifier";
    amend: "Draft an amendment", "Modification à préparer";
    read_and_amend: "Read, then draft an amendment", "À lire, puis modification à préparer";
    rewrite: "Check the text", "Texte à vérifier";
    attach: "Add your measure", "Mesure à ajouter";
    replace: "Replace your measure", "Mesure à remplacer";
    end: "End your measure", "Mesure à lever";
    end_chosen: "Check which measures end", "Mesures à vérifier";
    compare_measures: "Compare measures and records", "Mesures et fiches à comparer";
    equal: "{} gaps with the same change", "{} lacunes dues au même changement";
    review: "Review or delist", "À réexaminer ou à radier";
    merge: "Compare the entries", "Inscriptions à comparer";
    read: "Read and dismiss", "À lire, puis à classer";
    finish: "In progress", "En cours";
    other_member: "Another state decides", "Relève d’un autre État";
} }

/// How much of the names of equal changes is shown.
const NAMES_MAX_CHARS: usize = 200;

/// A table of gaps. `tick` adds a checkbox to the name of a gap.
pub(super) fn table(context: &RequestContext, gaps: &[(Gap, GapStep)], tick: impl Fn(Cell, &Gap) -> Cell) -> Table {
    with_rows(context.language, gaps.iter().map(|(gap, next)| row(context, gap, *next, &tick)).collect())
}

/// A table with one row for equal changes. `address` leads from the first of them to the form for all.
pub(super) fn table_by_change(
    context: &RequestContext,
    gaps: &[(Gap, GapStep)],
    address: impl Fn(&Gap, GapStep) -> String,
) -> Table {
    let language = context.language;
    let row_of = |group: Vec<&(Gap, GapStep)>| {
        let (gap, next) = group.first()?;
        if group.len() == 1 {
            return Some(row(context, gap, *next, |name, _| name));
        }
        let to = if context.person.role == Role::Operator { address(gap, *next) } else { String::new() };
        let names: Vec<&str> = group.iter().map(|(gap, _)| gap.subject.as_str()).collect();
        let count = fill(Words::of(language).equal, &[&group.len().to_string()]);
        let who = Cell::link(count, to).note(Excerpt::of(&names.join("; "), NAMES_MAX_CHARS).text);
        let what = Cell::from(kind(language, gap.kind)).note(language.in_english(&gap.change));
        Some(vec![who, what, step(language, *next)])
    };
    with_rows(language, by_change(gaps).into_iter().filter_map(row_of).collect())
}

fn with_rows(language: Language, rows: Vec<Vec<Cell>>) -> Table {
    let words = Words::of(language);
    Table::new(language, words.gaps, &[words.who, words.what, words.next], rows)
}

fn row(context: &RequestContext, gap: &Gap, next: GapStep, tick: impl Fn(Cell, &Gap) -> Cell) -> Vec<Cell> {
    let language = context.language;
    let to = if context.person.role == Role::Operator { gap_address(&gap.id) } else { String::new() };
    let who = Cell::link(subject(language, gap.kind, &gap.subject), to).note(text_or_empty(gap.entry.as_ref()));
    vec![tick(who, gap), what(language, gap), step(language, next)]
}

/// The name of the subject or the state that a gap is about.
pub(super) fn subject(language: Language, kind: Option<GapKind>, subject: &str) -> &str {
    if kind == Some(GapKind::NoContribution) { language.member(subject) } else { subject }
}

pub(super) fn kind(language: Language, kind: Option<GapKind>) -> &'static str {
    let words = Words::of(language);
    kind.map_or(words.unknown, |kind| match kind {
        GapKind::MissingEntry => words.missing_entry,
        GapKind::MissingMeasure => words.missing_measure,
        GapKind::MissingDetail => words.missing_detail,
        GapKind::DelistedAtSource => words.removed,
        GapKind::NoContribution => words.no_contribution,
        GapKind::ReviewDue => words.review_due,
        GapKind::MixedEntry => words.mixed,
        GapKind::IgnoredMatch => words.ignored,
        GapKind::DuplicateEntry => words.duplicate,
        GapKind::DelistedBefore => words.delisted_before,
        GapKind::WithdrawnDetail => words.withdrawn,
        GapKind::NewAtSource => words.new_at_source,
        GapKind::MovedProgramme => words.moved,
        GapKind::NoMeasureLeft => words.no_measure,
        GapKind::DifferingMeasure => words.differing,
        GapKind::ChangedAtSource => words.changed,
    })
}

pub(super) fn step(language: Language, step: GapStep) -> Cell {
    let words = Words::of(language);
    let text = match step {
        GapStep::DecideMatch => words.decide_match,
        GapStep::Draft => words.draft,
        GapStep::DraftAgain => words.draft_again,
        GapStep::Reconsider => words.reconsider,
        GapStep::Amend => words.amend,
        GapStep::ReadAndAmend => words.read_and_amend,
        GapStep::Rewrite => words.rewrite,
        GapStep::Attach => words.attach,
        GapStep::Replace => words.replace,
        GapStep::End => words.end,
        GapStep::EndChosen => words.end_chosen,
        GapStep::CompareMeasures => words.compare_measures,
        GapStep::Review => words.review,
        GapStep::Merge => words.merge,
        GapStep::Read => words.read,
        GapStep::Finish => return Cell::tag(words.finish, Tone::Active),
        GapStep::OtherMember => return Cell::tag(words.other_member, Tone::Neutral),
    };
    Cell::tag(text, Tone::Waiting)
}

/// The kind of a gap, with its particulars as the note.
pub(super) fn what(language: Language, gap: &Gap) -> Cell {
    let words = Words::of(language);
    let note = match gap.kind {
        Some(GapKind::DelistedBefore) => format!("{} {}", words.new_grounds, language.in_english(&gap.what.english)),
        // Only the node's sentence says what is against removing the detail.
        Some(GapKind::WithdrawnDetail) if gap.remedy != Some(Remedy::Remove) => language.in_english(&gap.what.english),
        Some(GapKind::DifferingMeasure | GapKind::ChangedAtSource) => language.in_english(&gap.what.english),
        // Only the node's sentence says that the list must be imported again.
        Some(GapKind::NewAtSource)
            if gap.remedy.is_none() && matches!(gap.what.code, Some(MissingDetail::Remark { .. })) =>
        {
            language.in_english(&gap.what.english)
        }
        Some(GapKind::MissingDetail | GapKind::NewAtSource) if gap.remedy == Some(Remedy::Reconsider) => {
            format!("{} – {}", detail(language, gap), words.was_removed)
        }
        Some(GapKind::MissingMeasure) if gap.remedy.is_some() => {
            fill(words.was_ended, &[&gap.since.map(|day| language.date(day)).unwrap_or_default()])
        }
        Some(GapKind::MissingEntry) if gap.members.is_empty() => words.by_lists.to_owned(),
        Some(GapKind::MissingEntry | GapKind::MissingMeasure) => {
            fill(words.by, &[&language.the_states(gap.members.iter().map(|member| member.as_str()))])
        }
        Some(GapKind::MissingDetail | GapKind::WithdrawnDetail | GapKind::NewAtSource) | None => detail(language, gap),
        Some(_) => {
            let mut parts = Vec::from_iter(gap.records.iter().map(|record| source_record(language, record)));
            parts.extend(gap.since.map(|day| fill(words.since, &[&language.date(day)])));
            parts.extend((gap.remedy == Some(Remedy::ImportWhole)).then(|| words.partial.to_owned()));
            parts.join(" – ")
        }
    };
    Cell::from(kind(language, gap.kind)).note(note)
}

fn detail(language: Language, gap: &Gap) -> String {
    let words = Words::of(language);
    let (label, text) = match &gap.what.code {
        Some(MissingDetail::Name { text }) => (words.name, text.as_str()),
        Some(MissingDetail::BirthDate { text }) => return fill(words.birth_date, &[&language.written_date(text)]),
        Some(MissingDetail::Nationality { text }) => (words.nationality, language.member(text)),
        Some(MissingDetail::Identifier { text }) => (words.identifier, text.as_str()),
        Some(MissingDetail::Address { text }) => (words.address, text.as_str()),
        Some(MissingDetail::Reasons { text }) => (words.missing_reasons, text.as_str()),
        Some(MissingDetail::BirthPlace { text }) => (words.birth_place, text.as_str()),
        Some(MissingDetail::Remark { text }) => (words.remark, text.as_str()),
        Some(MissingDetail::Link { text }) => (words.link, text.as_str()),
        Some(MissingDetail::Position { text }) => (words.position, text.as_str()),
        Some(MissingDetail::StrongName { text }) => (words.strong_name, text.as_str()),
        Some(MissingDetail::Measures { .. }) | None => return language.in_english(&gap.what.english),
    };
    fill(label, &[text])
}
