//! Reports of readers. For a partner's record, the auditor makes one. For an own record, they verify partners' reports.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use comity_client::bundle::Trust;
use comity_client::log_trust::NotProven;
use comity_client::readers::{Extent, NoReport, OwnReaders, Reader, ReadersReport, Receivers, UnprovenReport};
use comity_core::{MemberId, RecordId, RecordKind};

use super::unverified::{not_proven, not_read};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, File, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Fact, Field, Form, Item, Table};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    make: "Report its readers {}", "Communiquer ses lecteurs {}";
    make_lead: "After a leak, the auditor of {} may ask who has read this record here. The report answers with numbers \
        in place of people. It has no role, time of day, refusal or other record.",
        "Après une fuite, l’auditeur de l’émetteur ({}) peut demander qui a lu ce document chez vous. Le relevé répond \
        par des numéros, sans nommer personne. Il ne contient ni rôle, ni heure, ni refus, ni autre document.";
    own_readers: "Readers in your ministry", "Lecteurs de votre ministère";
    names: "Whom should the report name? (optional)", "Qui le relevé doit-il nommer ? (facultatif)";
    sentence: "your log records that you have made this report. Hand the file to the originator’s auditor, and to \
        nobody else.",
        "votre journal consigne l’établissement de ce relevé. Remettez le fichier à l’auditeur de l’émetteur, et à \
        personne d’autre.";
    save: "Save the report", "Enregistrer le relevé";
    never_received: "The log does not know this record: it never reached your ministry.",
        "Le journal ne connaît pas ce document : il n’est jamais parvenu à votre ministère.";
    too_few: "Too few other states have countersigned your log, so a report would prove nothing. Try again \
        in a minute.",
        "Trop peu d’autres États ont contresigné votre journal : un relevé ne prouverait rien. Réessayez dans \
         une minute.";
    check: "Who read it at partners?", "Qui l’a lu chez les partenaires ?";
    check_lead: "Only a partner’s own log knows who has read its copy. Ask its auditor for a report of readers.",
        "Seul le journal d’un partenaire sait qui a lu sa copie. Demandez un relevé des lecteurs à son auditeur.";
    never_sent: "Your log shows no partner that was sent this record.",
        "Votre journal n’indique aucun partenaire auquel ce document aurait été envoyé.";
    their_word: "Readers, by the word of {}", "Lecteurs, selon la déclaration de ce partenaire : {}";
    not_reported: "not reported", "non communiqués";
    silent: "Readers at partners", "Lecteurs chez les partenaires";
    files: "Partners’ reports", "Relevés des partenaires";
    files_hint: "Choose all files together. They are verified and shown, and not stored.",
        "Choisissez tous les fichiers en une fois. Ils sont vérifiés et affichés, sans être conservés.";
    verify: "Verify the reports", "Vérifier les relevés";
    no_file: "Choose the file that the partner’s auditor has given you.",
        "Choisissez le fichier que l’auditeur du partenaire vous a remis.";
    not_a_report: "This is not a report of readers.", "Ce fichier n’est pas un relevé des lecteurs.";
    other_record: "This report is about another record, {}.", "Ce relevé porte sur un autre document, {}.";
    other_party: "This report claims to be from {}, but its proof is from another log.",
        "Ce relevé se dit établi par un partenaire ({}), mais sa preuve provient d’un autre journal.";
    no_receiver: "This report is from {}, which was never sent this record.",
        "Ce relevé provient d’un partenaire ({}) auquel ce document n’a jamais été envoyé.";
    not_proven: "This report was changed, or its proof is not valid. Keep the file, and ask for a new report.",
        "Ce relevé a été modifié, ou sa preuve n’est pas valide. Conservez le fichier et demandez un nouveau relevé.";
    reader: "Reader", "Lecteur";
    who: "Who", "Qui";
    not_named: "not named", "non nommé";
    saw: "The most that they saw", "Accès le plus étendu";
    exported: "Exported it", "Exportation";
    first: "First day", "Premier jour";
    last: "Last day", "Dernier jour";
    yes: "yes", "oui";
    no: "no", "non";
    existence: "that it exists", "son existence";
    title: "its title", "son titre";
    text: "its text", "son texte";
    sources: "its text and its sources", "son texte et ses sources";
    until: "The log was read up to", "Journal lu jusqu’au";
    checkpoint: "Days are in UTC. The checkpoint has {} entries, and the root {}",
        "Les jours sont en UTC. Le point de contrôle compte {} entrées, et a pour racine {}";
    lacks_archives: "Readers may be missing: archives of the log were not at its node, and were not read.",
        "Des lecteurs peuvent manquer : des archives du journal étaient absentes de son nœud et n’ont pas été lues.";
    later: "Readers may be missing: the record has been read since other states last countersigned your log.",
        "Des lecteurs peuvent manquer : le document a été lu depuis la dernière contresignature de votre journal.";
    not_counted: "Not counted", "Non comptés";
    of_entry: "If it was adopted, those who read only its entry on the public list",
        "En cas d’adoption, ceux qui n’ont lu que son inscription sur la liste publique";
    loss: "Readers may be missing: a part of the log was declared lost on {}.",
        "Des lecteurs peuvent manquer : une partie du journal a été déclarée perdue le {}.";
} }

const NAMES: &str = "names";
const FILES: &str = "reports";

#[derive(Template)]
#[template(path = "audit/reports.html")]
struct Page {
    words: &'static Words,
    lead: String,
    reports: Vec<ShownReport>,
    /// The parties that have not reported.
    silent: Vec<Fact>,
    /// The form that makes a report.
    ask: Option<CompleteForm>,
    /// The form that takes partners' reports.
    upload: Option<(Form, Field)>,
}

struct ShownReport {
    table: Table,
    warnings: Vec<String>,
    facts: Vec<Fact>,
}

/// The button that leads here from the answer to who saw a record.
pub(super) fn link(context: &RequestContext, record: RecordId) -> Cell {
    Cell::button(title(context, record), format!("/audit/readers/{record}"))
}

/// What that answer says of the readers at these partners.
pub(super) fn not_reported(language: Language, parties: impl IntoIterator<Item = MemberId>) -> Vec<Fact> {
    let words = Words::of(language);
    let cell = |party: MemberId| Cell::from(language.member(party.as_str())).note(words.not_reported);
    Fact::several(words.silent, parties.into_iter().map(cell)).into_iter().collect()
}

fn title(context: &RequestContext, record: RecordId) -> String {
    let words = Words::of(context.language);
    if record.originator() == context.person.member {
        return words.check.to_owned();
    }
    fill(words.make, &[&context.language.to_state(record.originator().as_str())])
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let record: RecordId = context.parsed_id("id")?;
    let page = if record.originator() == context.person.member {
        of_partners(context, &receivers(context, record).await?, &BTreeMap::new())
    } else {
        of_own_people(context, record).await?
    };
    content(context, record, &page)
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let record: RecordId = context.parsed_id("id")?;
    if record.originator() == context.person.member {
        let receivers = receivers(context, record).await?;
        let reports = verified(context, &receivers).await?;
        return content(context, record, &of_partners(context, &receivers, &reports)).map(Done::show);
    }
    let named: BTreeSet<String> = context.typed.all(NAMES).map(str::to_owned).collect();
    let refused = |error| no_report(context.language, error);
    let found = OwnReaders::find(context.node(), record).await.map_err(refused)?;
    let bytes = found.into_file(context.node(), &named, &context.display_names).await.map_err(refused)?;
    let name = format!("readers-{}-{record}.json", context.person.member);
    Ok(Done::show(PageContent::file(File { name, media_type: "application/json", bytes })))
}

fn content(context: &RequestContext, record: RecordId, page: &Page) -> Result<PageContent, Problem> {
    let id = record.to_string();
    let who_saw = address("/audit/record", [("record", id.as_str())]);
    let content = PageContent::new(title(context, record), HighestMarking::not_public(true), page)?;
    Ok(content.caption(&id).breadcrumbs(vec![(id, who_saw)]))
}

async fn of_own_people(context: &RequestContext, record: RecordId) -> Result<Page, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let empty = |lead| Page { words, lead, reports: Vec::new(), silent: Vec::new(), ask: None, upload: None };
    let OwnReaders { report, people, has_later_accesses } = match OwnReaders::find(context.node(), record).await {
        Ok(found) => found,
        Err(NoReport::NeverReceived) => return Ok(empty(words.never_received.to_owned())),
        Err(NoReport::TooFewCosigners) => return Ok(empty(words.too_few.to_owned())),
        Err(error) => return Err(no_report(language, error)),
    };
    let name = |person: &String| context.display_names.of(person).unwrap_or(person).to_owned();
    let choices = people.iter().map(|person| Choice::new(person, name(person))).collect();
    let names = (!people.is_empty()).then(|| context.choices(NAMES, words.names, choices).many().into());
    let confirm = Confirm::new(language, words.sentence, words.save);
    let who = |reader: &Reader| people.get(reader.number - 1).map(name).unwrap_or_default();
    let mut own = shown(language, words.own_readers, &report, who);
    own.warnings.extend(has_later_accesses.then(|| words.later.to_owned()));
    Ok(Page {
        reports: vec![own],
        ask: Some(CompleteForm::new(context.form(), names.into_iter().collect(), confirm)),
        ..empty(fill(words.make_lead, &[&language.the(record.originator().as_str())]))
    })
}

fn of_partners(
    context: &RequestContext,
    receivers: &Receivers,
    reports: &BTreeMap<MemberId, Vec<ReadersReport>>,
) -> Page {
    let language = context.language;
    let words = Words::of(language);
    let of_party = |report: &ReadersReport| {
        let caption = fill(words.their_word, &[&language.the(report.party.as_str())]);
        shown(language, &caption, report, |reader| reader.name.clone().unwrap_or_else(|| words.not_named.to_owned()))
    };
    Page {
        words,
        lead: if receivers.parties.is_empty() { words.never_sent } else { words.check_lead }.to_owned(),
        reports: reports.values().flatten().map(of_party).collect(),
        silent: not_reported(language, receivers.parties.iter().copied().filter(|it| !reports.contains_key(it))),
        ask: None,
        upload: Some((context.form(), context.field(FILES, words.files).hint(words.files_hint))),
    }
}

async fn receivers(context: &RequestContext, record: RecordId) -> Result<Receivers, Problem> {
    Receivers::get(context.node(), record).await.map_err(|error| not_read(context.language, error))
}

async fn verified(
    context: &RequestContext,
    receivers: &Receivers,
) -> Result<BTreeMap<MemberId, Vec<ReadersReport>>, Problem> {
    let language = context.language;
    let trust = Trust::for_partners(context.node()).await;
    let trust = trust.map_err(|error| not_proven(language, NotProven::Heads(error)))?;
    let mut reports = BTreeMap::new();
    for file in context.typed.all(FILES).filter(|file| !file.is_empty()) {
        let report = receivers.verify(&trust, file.as_bytes());
        report.map_err(|problem| Problem::field(FILES, why_unproven(language, &problem)))?.add_to(&mut reports);
    }
    if reports.is_empty() { Err(Problem::field(FILES, Words::of(language).no_file)) } else { Ok(reports) }
}

fn shown(language: Language, caption: &str, report: &ReadersReport, who: impl Fn(&Reader) -> String) -> ShownReport {
    let words = Words::of(language);
    let row = |reader: &Reader| {
        let saw = match reader.saw {
            Extent::Existence => words.existence,
            Extent::Title => words.title,
            Extent::Text => words.text,
            Extent::Sources => words.sources,
        };
        let exported = if reader.has_exported { words.yes } else { words.no };
        let [first, last] = [reader.first_day, reader.last_day].map(|day| language.day(day));
        [reader.number.to_string(), who(reader), saw.into(), exported.into(), first, last].map(Cell::from).into()
    };
    let columns = [words.reader, words.who, words.saw, words.exported, words.first, words.last];
    let archives = report.lacks_archives.then(|| words.lacks_archives.to_owned());
    let loss = report.loss_day.map(|day| fill(words.loss, &[&language.day(day)]));
    let checkpoint =
        fill(words.checkpoint, &[&report.checkpoint.size.to_string(), &report.checkpoint.root.to_string()]);
    let until = Fact::new(words.until, Cell::from(language.day(report.until_day)).note(checkpoint));
    let of_entry = (report.record.kind() == RecordKind::Proposal).then(|| Fact::new(words.not_counted, words.of_entry));
    ShownReport {
        table: Table::new(language, caption, &columns, report.readers.iter().map(row).collect()),
        warnings: archives.into_iter().chain(loss).collect(),
        facts: [until].into_iter().chain(of_entry).collect(),
    }
}

fn no_report(language: Language, error: NoReport) -> Problem {
    match error {
        NoReport::Call(error) => error.into(),
        NoReport::NotRead(error) => not_read(language, error),
        NoReport::NotProven(error) => not_proven(language, error),
        NoReport::TooFewCosigners => Problem::field(NAMES, Words::of(language).too_few),
        NoReport::OwnRecord | NoReport::NeverReceived | NoReport::NoReader(_) => Problem::Missing,
    }
}

fn why_unproven(language: Language, problem: &UnprovenReport) -> String {
    let words = Words::of(language);
    match problem {
        UnprovenReport::NotAReport(_) => words.not_a_report.to_owned(),
        UnprovenReport::OtherRecord(record) => fill(words.other_record, &[&record.to_string()]),
        UnprovenReport::OtherParty { claimed, .. } => fill(words.other_party, &[&language.the(claimed.as_str())]),
        UnprovenReport::NoReceiver(party) => fill(words.no_receiver, &[&language.the(party.as_str())]),
        UnprovenReport::Proof(_)
        | UnprovenReport::TooFewCosigners
        | UnprovenReport::Changed
        | UnprovenReport::OtherCheckpoint => words.not_proven.to_owned(),
    }
}
