//! The tables of the report. Each figure is a link to its rows.

use comity_client::answer::Titles;
use comity_client::audit_report::{Figure, FigureCount, Report, Section};
use comity_core::audit::anomaly::{Finding, Identity, Rule};
use comity_core::members::pins::{PINS, PinEvent};
use comity_core::records::clearance::changes::ClearanceEvent;
use comity_core::{Role, SpiffeId, Timestamp};

use crate::language::texts::{fill, texts};
use crate::language::{Language, time_zone};
use crate::layout::parts::{Cell, Table};
use crate::pages::audit::{figure, rows};
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

/// The most rows of a table. The report's file has all.
const SHOWN: usize = 100;

texts! { struct Words {
    more: "{} more rows are in the report’s file.", "{} autres lignes figurent dans le fichier du rapport.";
    sent: "Sent to partners, in versions of records", "Envois aux partenaires, en versions de documents";
    dossiers: "Dossiers for authorities", "Dossiers remis à des autorités";
    recalls_made: "Your ministry’s recalls, and their answers", "Rappels de votre ministère, et leurs réponses";
    recalls_received: "Partners’ recalls, and your answers", "Rappels des partenaires, et vos réponses";
    refusals: "Refusals", "Refus";
    changes: "Changes of policies, people and keys", "Modifications des politiques, du personnel et des clés";
    new_keys: "Keys that were used for the first time", "Clés utilisées pour la première fois";
    losses: "Declared losses", "Pertes déclarées";
    unfinished: "Actions with no recorded end, which may have taken effect",
        "Actions dont la fin n’est pas consignée, et qui ont pu prendre effet";
    anomalies: "Anomalies, which are not accusations", "Anomalies, qui ne sont pas des accusations";
    exports: "Exports, erasures and archiving", "Exportations, effacements et archivage";
    drafts_exported: "Drafts exported", "Projets exportés";
    records_copied: "Records in applicants’ copies", "Documents copiés pour un demandeur";
    log_exports: "Extracts of this log", "Extraits de ce journal";
    records_erased: "Records erased", "Documents effacés";
    archive_files: "Archive files", "Fichiers d’archive";
    leaves: "All entries of the period", "Toutes les entrées de la période";
    action: "Action", "Action";
    entries: "Entries", "Entrées";
    above: "In the table “{}”", "Dans le tableau « {} »";
    failed: "failed", "échec";
    withheld: "not answered", "sans réponse";
    total: "Total", "Total";
    partial: "Unknown for the entries that were not read.", "Inconnu pour les entrées qui n’ont pas été lues.";
    partner: "Partner", "Partenaire";
    party: "State or body", "État ou organisme";
    authority: "Authority", "Autorité";
    entry: "Entry", "Inscription";
    discover: "Existence only", "Existence seule";
    read: "Without sources", "Sans sources";
    read_sources: "With sources", "Avec sources";
    public_part: "Tabled text", "Texte déposé";
    retract: "Withdrawn", "Retraits";
    written: "Dossiers written", "Dossiers établis";
    requested: "Records in all", "Total des documents";
    told: "Recalls", "Rappels";
    unanswered: "Not answered", "Sans réponse";
    deleted: "Deleted, not yet answered", "Supprimés, réponse à venir";
    destroyed: "Destroyed", "Détruits";
    retained: "Retained", "Conservés";
    cannot_comply: "Cannot comply", "Impossibles";
    answered: "Answer not logged", "Réponse non consignée";
    who: "Who", "Qui";
    what: "Item", "Objet";
    change: "Change", "Modification";
    approved: "approved a change", "approbation d’une modification";
    why: "Reason", "Motif";
    times: "How often", "Nombre";
    keys: "Keys", "Clés";
    when: "When", "Quand";
    finding: "Finding", "Constat";
    strangers: "Callers without a valid certificate", "Appelants sans certificat valide";
    own_node: "Your ministry’s node", "Le nœud de votre ministère";
    first_time: "read or received a record for the first time, or after a long pause",
        "premier accès à un document, ou premier accès après une longue période";
    out_of_hours: "{} records read outside working hours", "{} documents consultés en dehors des heures de travail";
    denial_run: "{} refusals in a row", "{} refus consécutifs";
    mass_export: "{} different records in a short time", "{} documents différents en peu de temps";
    after_change: "{} new records just after a change of policy or clearances",
        "{} nouveaux documents juste après une modification de politique ou d’habilitations";
    other_port: "first use of the browser or of a workstation, with an unknown key: there may be two holders",
        "première utilisation du navigateur ou d’un poste de travail, avec une clé inconnue : il y a peut-être deux \
        détenteurs";
    older_key: "used an older key after a newer one: there may be two holders",
        "ancienne clé utilisée après une plus récente : il y a peut-être deux détenteurs";
    new_readers: "First reads of a person or partner, also after a long pause: {}. The report’s file names them.",
        "Premiers accès d’un agent ou d’un partenaire, y compris après une longue absence : {}. Le fichier du \
        rapport les détaille.";
    by_title: "{} with their texts, the others by title", "dont {} avec leur texte, les autres par leur titre";
    records_fed: "Records through the feed", "Documents transmis par le flux";
} }

/// Each table, with a note on the rows that it leaves out.
pub(super) fn all(context: &RequestContext, report: &Report) -> Vec<(Table, String)> {
    let (language, words) = (context.language, Words::of(context.language));
    let table = |title: &str, columns: &[&'static str], mut rows: Vec<Vec<Cell>>| {
        let more = rows.len().saturating_sub(SHOWN);
        rows.truncate(SHOWN);
        let mut note = if more > 0 { fill(words.more, &[&more.to_string()]) } else { String::new() };
        if !report.complete && !rows.is_empty() {
            note = format!("{} {note}", words.partial);
        }
        (Table::new(language, title, columns, rows), note)
    };
    let count = |FigureCount { figure, count }: &FigureCount| match count {
        0 => Cell::from("0"),
        _ => Cell::link(count.to_string(), figure::link(figure, &report.selection)),
    };
    let grid = |section: Section, title: &str, names: &[&'static str]| {
        let (kinds, rows) = report.grid(section);
        let row = |row: &Vec<FigureCount>| {
            let named = row.iter().take(1).flat_map(|FigureCount { figure, .. }| match section {
                Section::Dossiers => vec![figure.subject.as_str().into(), figure.object.as_str().into()],
                Section::Exports => vec![who(context, &figure.subject, words.own_node)],
                _ => vec![Cell::from(language.member(&figure.subject))],
            });
            named.chain(row.iter().map(count)).collect()
        };
        let columns = Vec::from_iter(names.iter().copied().chain(kinds.iter().map(|kind| heading(words, kind))));
        table(title, &columns, rows.iter().map(row).collect())
    };
    let time = |at: Timestamp| language.time(Some(at.to_jiff()));
    let refusals = report.section(Section::Refusals).map(|it| {
        let reason = rows::in_words(language, "reason", &it.figure.kind);
        vec![who(context, &it.figure.subject, words.strangers), reason.into(), count(it)]
    });
    let changes = report.section(Section::Changes).map(|it| {
        let [what, change] = change(context, &it.figure);
        vec![who(context, &it.figure.subject, words.own_node), what, change, count(it)]
    });
    let keys = report.new_keys().into_iter().map(|(id, keys)| {
        let to = about(&Identity::Id(id.clone()), report.since, report.until);
        vec![who(context, &id.to_string(), ""), Cell::link(keys.to_string(), to)]
    });
    let losses = report.losses.iter().map(|loss| {
        let by = [&loss.declared_by, &loss.approved_by].map(|id| context.colleague(&id.to_string())).join(", ");
        let to = figure::link(&Figure::losses(), &report.selection);
        vec![Cell::link(time(loss.at), to), by.into(), loss.reason.as_str().into()]
    });
    let unfinished = report.unfinished.iter().map(|call| {
        let person = call.who.as_ref().map(ToString::to_string).unwrap_or_default();
        let action = rows::action(language, &call.call).note(call.about.first().cloned().unwrap_or_default());
        vec![time(call.at).into(), who(context, &person, ""), action]
    });
    let (listed, new_readers) = report.anomalies.for_report();
    let findings = listed.into_iter().map(|it| {
        let texts = it.texts.filter(|_| it.rests_on_titles()).map(|texts| fill(words.by_title, &[&texts.to_string()]));
        let found =
            Cell::link(finding(words, it), about(&it.who, Some(it.from), it.to)).note(texts.unwrap_or_default());
        vec![who(context, &it.who.to_string(), ""), found, time(it.from).into()]
    });
    let (anomalies, mut note) = table(words.anomalies, &[words.who, words.finding, words.when], findings.collect());
    if new_readers > 0 {
        note = format!("{note} {}", fill(words.new_readers, &[&new_readers.to_string()]));
    }
    let leaves = report.leaves.iter().map(|it| vec![leaves_of(context, &it.figure), count(it)]);
    let total = vec![Cell::from(words.total), Cell::from(report.total_leaves.to_string())];
    // All its rows are shown, so that they add up.
    let leaves = Table::new(language, words.leaves, &[words.action, words.entries], leaves.chain([total]).collect());
    vec![
        grid(Section::Sent, words.sent, &[words.partner]),
        grid(Section::Dossiers, words.dossiers, &[words.authority, words.entry]),
        grid(Section::RecallsMade, words.recalls_made, &[words.party]),
        grid(Section::RecallsReceived, words.recalls_received, &[words.partner]),
        grid(Section::Exports, words.exports, &[words.who]),
        table(words.refusals, &[words.who, words.why, words.times], refusals.collect()),
        table(words.changes, &[words.who, words.what, words.change, words.times], changes.collect()),
        table(words.new_keys, &[words.who, words.keys], keys.collect()),
        table(words.losses, &[words.when, words.who, words.why], losses.collect()),
        table(words.unfinished, &[words.when, words.who, words.action], unfinished.collect()),
        (anomalies, note),
        (super::rules::table(language, &report.anomalies.rules), String::new()),
        (leaves, if report.complete { "" } else { words.partial }.to_owned()),
    ]
}

/// The table that explains some entries, or else their action.
fn leaves_of(context: &RequestContext, figure: &Figure) -> Cell {
    let words = Words::of(context.language);
    let table = match figure.subject.parse() {
        Ok(Section::Sent) => words.sent,
        Ok(Section::Dossiers) => words.dossiers,
        Ok(Section::RecallsMade) => words.recalls_made,
        Ok(Section::RecallsReceived) => words.recalls_received,
        Ok(Section::Exports) => words.exports,
        Ok(Section::Refusals) => words.refusals,
        Ok(Section::Changes) => words.changes,
        Ok(Section::Losses) => words.losses,
        Ok(Section::Weeks | Section::Leaves) | Err(_) => {
            return rows::action(context.language, &figure.kind).note(match figure.object.as_str() {
                "failed" => words.failed,
                "withheld" => words.withheld,
                _ => "",
            });
        }
    };
    fill(words.above, &[table]).into()
}

/// The heading of one of [`Section::kinds`].
fn heading(words: &'static Words, kind: &'static str) -> &'static str {
    match kind {
        "discover" => words.discover,
        "read" => words.read,
        "read_sources" => words.read_sources,
        "public_part" => words.public_part,
        "retract" => words.retract,
        "written" => words.written,
        "requested" => words.requested,
        "recall" => words.told,
        "unanswered" => words.unanswered,
        "deleted" => words.deleted,
        "destroyed" => words.destroyed,
        "retained" => words.retained,
        "cannot_comply" => words.cannot_comply,
        "answered" => words.answered,
        "drafts_exported" => words.drafts_exported,
        "records_copied" => words.records_copied,
        "records_fed" => words.records_fed,
        "log_exports" => words.log_exports,
        "records_erased" => words.records_erased,
        "archive_files" => words.archive_files,
        other => other,
    }
}

/// A person, a party or an address.
fn who(context: &RequestContext, name: &str, nobody: &str) -> Cell {
    match name {
        "" => nobody.into(),
        _ if name.parse::<SpiffeId>().is_ok() => context.colleague(name).into(),
        _ => context.language.member(name).into(),
    }
}

/// What was changed, and how.
fn change(context: &RequestContext, Figure { object, kind, .. }: &Figure) -> [Cell; 2] {
    let language = context.language;
    let thing = |name: &str| Cell { to: String::new(), ..rows::thing(language, &Titles::default(), name, false) };
    match kind.as_str() {
        _ if kind.parse::<PinEvent>().is_ok() => {
            [thing(PINS).note(if object == PINS { "" } else { object }), rows::in_words(language, "view", kind).into()]
        }
        _ if kind.parse::<ClearanceEvent>().is_ok() => {
            [thing("people").note(with_tiers_in_words(language, object)), rows::in_words(language, "view", kind).into()]
        }
        "ApprovalService/DecideApproval" => [thing(object), Words::of(language).approved.into()],
        _ => [thing(object), rows::action(language, kind)],
    }
}

/// The log has a change of clearance as `desk-1: confidential → secret`.
fn with_tiers_in_words(language: Language, change: &str) -> String {
    let Some((person, tiers)) = change.rsplit_once(": ") else { return change.to_owned() };
    let tiers: Vec<String> = tiers.split(" → ").map(|tier| language.term("tier", tier)).collect();
    format!("{person}: {}", tiers.join(" → "))
}

fn finding(words: &Words, finding: &Finding) -> String {
    let text = match finding.rule {
        Rule::FirstTimeReader => words.first_time,
        Rule::OutOfHours => words.out_of_hours,
        Rule::DenialRun => words.denial_run,
        Rule::MassExport => words.mass_export,
        Rule::PolicyChangeThenReads => words.after_change,
        Rule::OlderKey => words.older_key,
        Rule::KeyOnOtherPort => words.other_port,
    };
    fill(text, &[&finding.count.to_string()])
}

/// The question about what somebody did on these days.
fn about(who: &Identity, since: Option<Timestamp>, until: Timestamp) -> String {
    let day = |at: Timestamp| time_zone::local().to_datetime(at.to_jiff()).date().to_string();
    let (since, until) = (since.map(day).unwrap_or_default(), day(until));
    let (path, asked) = match who {
        Identity::Id(id) if id.role() != Role::Node => {
            ("/audit/person", vec![("name", id.name()), ("role", id.role().as_str())])
        }
        Identity::Party(party) => ("/audit/partner", vec![("party", party.as_str())]),
        // Nodes and strangers are found only for their refusals.
        Identity::Id(_) | Identity::Source(_) => ("/audit/refused", Vec::new()),
    };
    address(path, asked.into_iter().chain([("since", since.as_str()), ("until", until.as_str())]))
}
