//! The rows of an answer in words. Ids are links to further questions.

use comity_client::accesses::{Occurrences, Part, Touch, UnsearchedParts};
use comity_client::answer::{BallotKind, DisplayNames, Titles};
use comity_core::audit::access::APPROVER_PREFIX;
use comity_core::audit::access::NOTHING_SHOWN;
use comity_core::audit::access::certificate::{ISSUED_PREFIX, KEY_PREFIX, SERIAL_PREFIX};
use comity_core::audit::access::review::{CHECKPOINT_PREFIX, REPORT_PREFIX};
use comity_core::messages::rpc::Rpc;
use comity_core::{RecordId, Role, SpiffeId};

use super::question::{Kind, is_any_hash, whole_id};
use super::readers::Reader;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::language::time_zone;
use crate::layout::parts::{Cell, Table, Tone};
use crate::list::motion::kind_name;
use crate::server::fields::address;

texts! { struct Words {
    most: "The most that they saw", "Accès le plus étendu";
    details: "Details", "Détails";
    each_access: "See each access", "Voir chaque accès";
    in_dossier: "got it in a dossier", "réception dans un dossier";
    written_by: "written by {}", "établi par {}";
    lost_since: "has lost access to it since", "accès retiré depuis";
    copy_remains: "a copy remains after the recall", "une copie subsiste après le rappel";
    number_only: "only its number", "son numéro seulement";
    began: "Beginning of the action “{}”", "Début de l’action « {} »";
    unfinished: "No recorded end: it may have taken effect", "Fin non consignée : l’action a pu prendre effet";
    also_unfinished: "also began an action with no recorded end", "a aussi commencé une action dont la fin n’est pas consignée";
    also_refused: "was also refused", "un accès lui a aussi été refusé";
    whole: "all of it", "l’intégralité";
    hash: "A checksum or a ballot number in the request", "Empreinte ou numéro de scrutin cité dans la demande";
    checkpoint: "Checkpoint", "Point de contrôle";
    report: "An auditor’s report", "Rapport d’un auditeur";
    who: "Who", "Qui";
    group: "Group of partners {}", "Groupe de partenaires {}";
    what: "Item", "Objet";
    done: "Action", "Action effectuée";
    tried: "Attempted action", "Action tentée";
    sees: "What was seen", "Ce qui a été vu";
    why: "Reason for refusal", "Motif du refus";
    times: "Accesses in all", "Total des accès";
    first: "First", "Première fois";
    last: "Last", "Dernière fois";
    refused: "refused", "refusé";
    received: "received it", "réception";
    withdrawn: "lost access to it", "retrait de l’accès";
    once: "once", "une fois";
    several: "{} times", "{} fois";
    towards: "partner: {}", "partenaire : {}";
    own_node: "your ministry’s node itself", "le nœud de votre ministère lui-même";
    ballot: "Ballot", "Scrutin";
    key: "Key", "Clé";
    certificate: "Certificate", "Certificat";
    issued: "valid from {}", "valable à partir du {}";
    approval: "Approval", "Approbation";
    entry: "Entry on the agreed list", "Inscription sur la liste commune";
    policy: "What {} may see", "Accès d’un partenaire : {}";
    member: "{}: its membership", "{} : son statut de membre";
    rule: "Rule for ballots: {}", "Règle pour les scrutins : {}";
    official_list: "Official list: {}", "Liste officielle : {}";
    page: "tried to use the console page {}", "tentative d’accès à la page {} de la console";
    loss: "Entries may be missing: a part of the log was declared lost on {}.",
        "Des entrées peuvent manquer : une partie du journal a été déclarée perdue le {}.";
    archived: "Some entries before number {} are in archives that are not at the node, and are not searched here. Ask \
        your administrator for them.",
        "Certaines entrées antérieures au numéro {} figurent dans des archives absentes du nœud, et ne sont pas \
        recherchées ici. Demandez-les à votre administrateur.";
    withheld: "You do not have the right to see titles. A policy officer can request it for you under Staff, and an approver must approve it.", "Vous n’avez pas le droit de voir les titres. Un responsable des politiques de partage peut le demander pour vous dans la rubrique Personnel, sous réserve de l’accord d’un approbateur.";
    more: "{} more", "{} autres";
    approved_by: "approved by {}", "approuvé par {}";
    failed_policy: "the policy {} has an error", "la politique {} contient une erreur";
    entries: "entries {} to {} of the log", "entrées {} à {} du journal";
    entry_number: "entry {} of the log", "entrée {} du journal";
} }

/// The words for the people and records in the log.
pub(super) struct Names<'a> {
    pub(super) language: Language,
    pub(super) people: &'a DisplayNames,
    pub(super) titles: &'a Titles,
}

/// The answer to a question.
pub(super) fn table(names: &Names<'_>, kind: Kind, caption: &str, rows: &[(Touch, Occurrences)]) -> Table {
    type Column<'a> = (&'static str, &'a dyn Fn(&Touch) -> Cell);
    let (language, words) = (names.language, Words::of(names.language));
    let who: Column<'_> = (words.who, &|touch| who(language, names.people, touch));
    let thing: Column<'_> = (words.what, &|touch| thing(language, names.titles, &touch.resource, is_any_hash(touch)));
    let done: Column<'_> = (words.done, &|touch| action_cell(language, touch));
    let sees: Column<'_> = (words.sees, &|touch| sees(language, touch));
    let tried: Column<'_> = (words.tried, &|touch| action(language, &touch.action));
    let why: Column<'_> = (words.why, &|touch| why(language, touch));
    let columns = match kind {
        Kind::Record => vec![who, done, sees],
        Kind::Figure => vec![who, done, thing, sees],
        Kind::Records | Kind::Person | Kind::Partner | Kind::Report => vec![thing, done, sees],
        Kind::Refused => vec![who, tried, thing, why],
    };
    let times = [words.times, words.first, words.last];
    let headings: Vec<&'static str> = columns.iter().map(|(heading, _)| *heading).chain(times).collect();
    let rows = rows.iter().map(|(touch, seen)| {
        let cells = columns.iter().map(|(_, write)| write(touch));
        cells.chain(when(language, seen)).collect()
    });
    Table::new(language, caption, &headings, rows.collect())
}

/// The short answer to who saw a record. `details` gives the address of a reader's rows.
pub(super) fn readers(names: &Names<'_>, caption: &str, readers: &[Reader], details: impl Fn(&str) -> String) -> Table {
    let (language, words) = (names.language, Words::of(names.language));
    let row = |reader: &Reader| {
        let [(most, _), ..] = &reader.rows;
        let by = who(language, names.people, most);
        let (who, done) = match &reader.authority {
            Some(authority) => {
                (authority.as_str().into(), Cell::from(words.in_dossier).note(fill(words.written_by, &[&by.text])))
            }
            None => (by, action_cell(language, most)),
        };
        let sees = match most.view.as_str() {
            _ if most.part == Part::Refused => in_words(language, "view", NOTHING_SHOWN),
            _ if reader.has_read_all() => words.whole.to_owned(),
            "" => words.number_only.to_owned(),
            view => in_words(language, "view", view),
        };
        let notes = [
            reader.keeps_copy.then_some(words.copy_remains).or(reader.has_lost_it.then_some(words.lost_since)),
            reader.was_refused.then_some(words.also_refused),
            reader.has_unfinished_call.then_some(words.also_unfinished),
        ];
        let sees = Cell::from(sees).note(Vec::from_iter(notes.into_iter().flatten()).join("; "));
        let [times, first, last] = when(language, &reader.seen());
        vec![who, sees, done, times, first, last, Cell::link(words.each_access, details(&reader.key))]
    };
    let headings = [words.who, words.most, words.done, words.times, words.first, words.last, words.details];
    Table::new(language, caption, &headings, readers.iter().map(row).collect())
}

/// What an answer leaves out.
pub(super) fn notes(
    language: Language,
    titles: &Titles,
    unsearched: UnsearchedParts,
) -> impl Iterator<Item = String> + use<> {
    let UnsearchedParts { archived, loss_time } = unsearched;
    let words = Words::of(language);
    let archived = (archived > 0).then(|| fill(words.archived, &[&archived.to_string()]));
    let loss = loss_time.map(|_| fill(words.loss, &[&language.time(loss_time)]));
    loss.into_iter().chain(archived).chain(titles.is_withheld.then(|| words.withheld.to_owned()))
}

/// A record's kind and, if the auditor may see it, its title, as a link to the question who saw it.
pub(super) fn record(language: Language, titles: &Titles, record: RecordId) -> Cell {
    let (kind, id) = (language.term("record", record.kind().as_str()), record.to_string());
    let to = address("/audit/record", [("record", id.as_str())]);
    match titles.of(record).map(|found| language.title(&found.title)).filter(|title| !title.is_empty()) {
        Some(title) => Cell::link(title, to).note(format!("{kind}, {id}")),
        None => Cell::link(kind, to).note(id),
    }
}

fn when(language: Language, seen: &Occurrences) -> [Cell; 3] {
    let words = Words::of(language);
    let time = |at: comity_core::Timestamp| {
        let local = at.to_jiff().to_zoned_datetime(time_zone::local());
        Cell::from(language.time(Some(at.to_jiff())))
            .saved(local.strftime("%Y-%m-%d %H:%M:%S").to_string())
            .saved_note(local.strftime("UTC%:z").to_string())
    };
    let (first, last) = (seen.first_leaf.to_string(), seen.last_leaf.to_string());
    let entries =
        if first == last { fill(words.entry_number, &[&first]) } else { fill(words.entries, &[&first, &last]) };
    let times = seen.times.to_string();
    let how_often = if seen.times == 1 { words.once.to_owned() } else { fill(words.several, &[&times]) };
    [Cell::from(how_often).saved(times).note(entries), time(seen.first), time(seen.last)]
}

/// A partner, a person or an address. Partners and people of this ministry are links to the questions about them.
fn who(language: Language, people: &DisplayNames, touch: &Touch) -> Cell {
    let party = touch.party.as_ref().map(|party| (party, language.member(party.as_str())));
    if let (Part::Sent | Part::Withdrawn | Part::Received, Some((code, name))) = (touch.part, party) {
        return Cell::link(name, address("/audit/partner", [("party", code.as_str())]));
    }
    let name = party.map(|(_, name)| name.to_owned()).unwrap_or_default();
    match touch.who.parse::<SpiffeId>() {
        Ok(id) if id.role() == Role::Node => Cell::from(language.person(&touch.who)).note(name),
        Ok(id) => {
            let asked = [("name", id.name()), ("role", id.role().as_str())];
            let (person, to) = (language.person(&touch.who), address("/audit/person", asked));
            // The name in the log stays in sight, because a display name can change.
            match people.of(id.name()) {
                Some(display_name) => Cell::link(display_name, to).note(person),
                None => Cell::link(person, to).note(name),
            }
        }
        Err(_) if touch.who == "this node" => {
            let words = Words::of(language);
            Cell::from(words.own_node).note(if name.is_empty() { name } else { fill(words.towards, &[&name]) })
        }
        Err(_) => Cell::from(touch.who.as_str()).note(name),
    }
}

/// What a name in the log means. One without words in `terms.tsv`, such as that of a file, is shown as it is.
pub(super) fn in_words(language: Language, group: &str, name: &str) -> String {
    language.known_term(group, name).unwrap_or(name).to_owned()
}

/// Some actions have details after their name: `unlisted /a/path`, `start unconfirmed, 1 of 2 heard`.
pub(super) fn action(language: Language, action: &str) -> Cell {
    if let Some(rpc) = Rpc::find(action) {
        return match language {
            Language::English => rpc.english.into(),
            Language::French => rpc.french.into(),
        };
    }
    if let Some(call) = action.strip_prefix(comity_core::audit::access::BEGIN_PREFIX) {
        return fill(Words::of(language).began, &[&self::action(language, call).text]).into();
    }
    if let Some(page) = action.strip_prefix("console page ") {
        return fill(Words::of(language).page, &[page]).into();
    }
    let before = |mark: &str| action.split_once(mark).map_or(action, |(name, _)| name);
    let known = [action, before(", "), before(" ")].into_iter().find_map(|name| language.known_term("action", name));
    known.unwrap_or(action).into()
}

fn action_cell(language: Language, touch: &Touch) -> Cell {
    let words = Words::of(language);
    match touch.part {
        Part::Sent => words.received.into(),
        Part::Withdrawn => words.withdrawn.into(),
        Part::Refused => Cell::tag(words.refused, Tone::Alarm).note(action(language, &touch.action).text),
        Part::Unfinished => Cell::tag(words.unfinished, Tone::Alarm).note(action(language, &touch.action).text),
        Part::Person | Part::Received | Part::Other => action(language, &touch.action),
    }
}

/// How much was seen, and which policies allowed it.
fn sees(language: Language, touch: &Touch) -> Cell {
    let policies = touch.policies.iter().map(|policy| match policy.strip_prefix("error:") {
        Some(policy) => fill(Words::of(language).failed_policy, &[policy]),
        None if policy.starts_with(ISSUED_PREFIX) => {
            let issued = policy.trim_start_matches(ISSUED_PREFIX).parse().ok();
            // A saved table has no footer that names the zone.
            fill(Words::of(language).issued, &[&format!("{} ({})", language.time(issued), language.zone())])
        }
        None if policy.starts_with(APPROVER_PREFIX) => {
            fill(Words::of(language).approved_by, &[policy.trim_start_matches(APPROVER_PREFIX)])
        }
        None => policy
            .strip_prefix(comity_core::sharing::dossier::AUTHORITY_PREFIX)
            .map_or_else(|| in_words(language, "because", policy), str::to_owned),
    });
    let policies = policies.collect::<Vec<_>>().join(", ");
    Cell::from(in_words(language, "view", &touch.view)).long_note(&policies, &short(&policies))
}

fn why(language: Language, touch: &Touch) -> Cell {
    in_words(language, "reason", &touch.reason).into()
}

/// The record or other object, with its number as a link to the question who saw it.
pub(super) fn thing(language: Language, titles: &Titles, id: &str, is_any_hash: bool) -> Cell {
    let words = Words::of(language);
    if let Some(party) = id.strip_prefix("policy/") {
        return Cell::link(fill(words.policy, &[language.member(party)]), format!("/partners/{party}"));
    }
    if whole_id(id).is_none() {
        return name_cell(language, id);
    }
    let kind = match id.parse::<RecordId>() {
        Ok(id) => return record(language, titles, id),
        Err(_) if id.starts_with("A-") => words.approval.to_owned(),
        Err(_) if id.len() == 64 && is_any_hash => words.hash.to_owned(),
        Err(_) if id.len() == 64 => words.ballot.to_owned(),
        Err(_) => words.entry.to_owned(),
    };
    Cell::link(kind, address("/audit/record", [("record", id)])).long_note(id, &short(id))
}

/// An object that has a name in the log instead of a number.
fn name_cell(language: Language, name: &str) -> Cell {
    let words = Words::of(language);
    if let Some(member) = name.strip_prefix("member/") {
        return fill(words.member, &[language.member(member)]).into();
    }
    for (prefix, kind) in
        [(KEY_PREFIX, words.key), (CHECKPOINT_PREFIX, words.checkpoint), (REPORT_PREFIX, words.report)]
    {
        if let Some(hash) = name.strip_prefix(prefix) {
            return Cell::from(kind).long_note(hash, &short(hash));
        }
    }
    if let Some(serial) = name.strip_prefix(SERIAL_PREFIX) {
        return Cell::from(words.certificate).note(serial);
    }
    if let Some(group) = name.strip_prefix("group/") {
        return fill(words.group, &[&group.parse().map_or_else(|_| group.to_owned(), |it| language.group(&it))]).into();
    }
    if let Some(kind) = name.strip_prefix("rules/") {
        return fill(words.rule, &[kind_name(language, BallotKind::from_word(kind))]).into();
    }
    if let Some(count) = name.strip_suffix(" more") {
        return fill(words.more, &[count]).into();
    }
    // An official list, or one of its records: `eu-fsf`, `eu-fsf:EU.27.28`.
    let (list, record) = name.split_once(':').unwrap_or((name, ""));
    match language.known_term("official_list", list) {
        Some(list) => Cell::from(fill(words.official_list, &[list])).note(record),
        None => in_words(language, "resource", name).into(),
    }
}

/// Shortens the numbers of ballots to their first digits.
fn short(text: &str) -> String {
    let word = |word: &str| {
        let is_ballot = word.len() == 64 && word.bytes().all(|byte| byte.is_ascii_hexdigit());
        if is_ballot { format!("{}…", word.get(..10).unwrap_or(word)) } else { word.to_owned() }
    };
    text.split(' ').map(word).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use comity_client::accesses::Access;
    use comity_core::Timestamp;
    use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome, PAGE_SENT};

    use super::*;

    #[test]
    fn ids_are_links_to_further_questions() {
        let at = Timestamp::from_micros(1_800_000_000_000_000).unwrap();
        let touched = vec![AccessedResource::resource("FR-P-0000000000000000").by("read")];
        let sent = AccessRecord { member: "DE".parse().ok(), touched, ..AccessRecord::new(at, "x", PAGE_SENT) };
        let touch = Access { leaf: 7, record: sent }.touches().remove(0);
        let seen = Occurrences { times: 1, first: at, last: at, first_leaf: 7, last_leaf: 7 };
        let rows = [(touch, seen)];
        let (people, titles) = (&DisplayNames::default(), &Titles::default());
        let table = table(&Names { language: Language::English, people, titles }, Kind::Record, "", &rows);
        let cells: Vec<_> = table.rows[0].iter().map(|cell| (cell.text.as_str(), cell.to.as_str())).collect();
        assert_eq!(
            cells[..3],
            [("Germany", "/audit/partner?party=DE"), ("received it", ""), ("the text, without its sources", "")]
        );
        let table = super::table(&Names { language: Language::French, people, titles }, Kind::Partner, "", &rows);
        assert_eq!(table.rows[0][0].to, "/audit/record?record=FR-P-0000000000000000");
        assert!(table.rows[0][4].saved.starts_with("2027-01-1"), "{:?}", table.rows[0][4]);
    }

    #[test]
    fn a_hash_in_a_refused_request_is_not_taken_for_a_ballot() {
        let at = Timestamp::from_micros(0).unwrap();
        for (action, outcome, is_ballot) in [
            ("ApprovalService/DecideApproval", Outcome::Allowed, true),
            ("ApprovalService/DecideApproval", Outcome::Denied, false),
            ("BallotService/CastVote", Outcome::Denied, true),
        ] {
            let touched = vec![AccessedResource::resource("ab".repeat(32))];
            let record = AccessRecord { outcome, touched, ..AccessRecord::new(at, "x", action) };
            let touch = Access { leaf: 7, record }.touches().remove(0);
            let cell = thing(Language::English, &Titles::default(), &touch.resource, is_any_hash(&touch));
            assert_eq!(cell.text == "Ballot", is_ballot, "{action}");
        }
    }

    #[test]
    fn names_with_values_are_translated() {
        for (name, words) in [
            ("unlisted /comity.v1.X/Y", "requested a function that the node does not have"),
            ("start unconfirmed, 1 of 2 heard", "started the node before other states had confirmed its access log"),
            ("RecordService/GetRecord", "opened it"),
            ("console page /staff/person", "tried to use the console page /staff/person"),
            ("handshake operator", "tried to connect as a member of staff"),
        ] {
            assert_eq!(action(Language::English, name).text, words);
        }
        for (name, words) in [
            ("member/DE", "Allemagne : son statut de membre"),
            ("rules/delist", "Règle pour les scrutins : Radier"),
            ("eu-fsf:EU.27.28", "Liste officielle : Union européenne"),
            ("un-sc", "Liste officielle : Conseil de sécurité de l’ONU"),
            ("3 more", "3 autres"),
            ("gaps", "Lacunes de la liste commune"),
        ] {
            assert_eq!(thing(Language::French, &Titles::default(), name, false).text, words);
        }
    }
}
