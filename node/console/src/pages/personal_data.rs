//! What the ministry holds on a person. The form is posted, so that no address has the name.

mod chosen;

use askama::Template;
use comity_client::Coded;
use comity_client::answer::{PersonalDataHit, PersonalDataHits};
use comity_core::messages::rpc::Rpc;
use comity_core::personal_data::holdings::{Ended, NotSearched, Place, Searched};
use comity_core::records::document::Title;
use comity_core::{RecordKind, Role};

use super::record_page;
use crate::language::capitalised;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::{Cell, Form, Item, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

const ROWS_MAX: usize = 1_000;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/personal-data",
        call: Rpc::named("PersonalDataService/SearchPerson"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(async { form(context).content(HighestMarking::default()) }),
        send: Some(|context| Box::pin(send(context))),
    },
    Page {
        path: "/personal-data/erase",
        call: Rpc::named("PersonalDataService/EraseRecords"),
        in_navigation: None,
        show: |context| Box::pin(chosen::show_erasure(context)),
        send: Some(|context| Box::pin(chosen::send_erasure(context))),
    },
    Page {
        path: "/personal-data/copy",
        call: Rpc::named("PersonalDataService/ExportRecord"),
        in_navigation: None,
        show: |context| Box::pin(async { chosen::show_copy(context) }),
        send: Some(|context| Box::pin(chosen::send_copy(context))),
    },
];

texts! { struct Words {
    title: "Personal data", "Données personnelles";
    intro: "Find what your ministry holds on a person. Your auditors see that you searched and what you were shown. \
        The name is not stored, and no partner learns it.",
        "Recherchez ce que votre ministère détient sur une personne. Vos auditeurs voient que vous avez fait une \
        recherche et ce qui vous a été présenté. Le nom n’est pas conservé et aucun partenaire n’en a \
        connaissance.";
    name: "Name", "Nom";
    name_hint: "In any script or spelling. Search again for each alias, and for the family name alone.",
        "Quelles qu’en soient l’écriture et l’orthographe. Recommencez pour chaque alias, et pour le seul nom de \
        famille.";
    button: "Search", "Rechercher";
    nothing: "Nothing that was searched has this name.", "Ce nom ne figure dans aucun des éléments examinés.";
    found: "Results: {}. Some may be about namesakes.", "Résultats : {}. Certains peuvent concerner des homonymes.";
    too_many: "Only the first {} of {} results are shown. Enter more of the name.",
        "Seuls les {} premiers résultats sur {} sont affichés. Précisez le nom.";
    whole: "With the whole name", "Avec le nom complet";
    partial: "With a part of the name", "Avec une partie du nom";
    what: "Title or name", "Titre ou nom";
    place: "Held as", "Nature";
    fields: "Found in", "Trouvé dans";
    marking: "Marking", "Marquage";
    action: "Erasure", "Effacement";
    erase: "Erase", "Effacer";
    choose: "Tick the records that are about this person, and not about a namesake.",
        "Cochez les documents qui concernent cette personne, et non un homonyme.";
    copy_chosen: "Make a copy for the applicant", "Établir une copie pour le demandeur";
    erase_chosen: "Erase the ticked records", "Effacer les documents cochés";
    whole_record: "A single version cannot be erased, only the whole record.",
        "Une version ne peut pas être effacée seule : seul le document entier peut l’être.";
    own: "Your ministry’s record", "Document de votre ministère";
    copy: "A partner’s record", "Document d’un partenaire";
    entry: "Entry of the agreed list", "Inscription sur la liste commune";
    ballot: "Ballot", "Scrutin";
    official: "Official list", "Liste officielle";
    approval: "Approval", "Demande d’approbation";
    withdrawn: "Withdrawn", "Retiré";
    recalled: "Recalled", "Rappelé";
    delisted: "Delisted", "Inscription radiée";
    merged: "Merged", "Inscription fusionnée";
    searched: "What was searched", "Ce qui a été examiné";
    own_records: "Your ministry’s records ({}): every text of every version, the conditions on evidence, who \
        wrote a request for delisting, and the replies to recalls.",
        "Documents de votre ministère ({}) : tous les textes de toutes les versions, les conditions attachées aux \
        preuves, les auteurs des demandes de radiation et les réponses aux rappels.";
    copies: "Partners’ records ({}): every text that was released to you, also in retained copies.",
        "Documents des partenaires ({}) : tous les textes qui vous ont été communiqués, copies conservées comprises.";
    entries: "Entries ({}), also delisted ones: every text of every version, and their measures.",
        "Inscriptions ({}), même radiées : tous les textes de toutes les versions, et leurs mesures.";
    ballots: "Ballots ({}): the text or statement, and the reasons for holds, objections and the votes that count.",
        "Scrutins ({}) : le texte ou l’exposé, et les motifs des mises en attente, des objections et des votes \
        pris en compte.";
    official_records: "Records of official lists ({}), also removed ones: names, aliases and numbers.",
        "Fiches des listes officielles ({}), même retirées : noms, alias et numéros.";
    approvals: "Approvals ({}), also decided ones: what was requested, and the reason for a refusal.",
        "Demandes d’approbation ({}), même traitées : leur objet et le motif d’un refus.";
    not_searched: "What was not searched", "Ce qui n’a pas été examiné";
    above: "Anything above your clearance.", "Tout ce qui dépasse votre habilitation.";
    under_erased: "What is filed under an entry whose text was erased. Search for that entry’s number.",
        "Ce qui est classé sous une inscription dont le texte a été effacé. Recherchez le numéro de celle-ci.";
    earlier_annulments: "Other spellings of an annulled subject. Annulments before the upgrade to 0.9.0, or lost with \
        your node’s data, have no fingerprints.",
        "Les autres graphies d’une personne ou entité dont l’inscription a été annulée. Les annulations antérieures au \
        passage à la version 0.9.0, ou perdues avec les données de votre nœud, n’ont pas d’empreintes.";
    closed: "Copies that nobody can open: retained ones after a recall, and unconfirmed ones after a restore. Also the \
        court and case of a partner’s former consent.",
        "Les copies que personne ne peut ouvrir : celles conservées après un rappel, et celles non confirmées après \
        une restauration. De même, la juridiction et l’affaire visées par un ancien consentement d’un partenaire.";
    decisions: "The scope, and the reasons for decisions on gaps and matches.",
        "Le périmètre, et les motifs des décisions sur les lacunes et les rapprochements.";
    administration: "Policies, markings, groups of partners, the table of people, pinned keys, and approvals that \
        your role cannot read.",
        "Les politiques, les marquages, les groupes de partenaires, le tableau des personnes, les clés épinglées et \
        les demandes d’approbation que votre rôle ne permet pas de lire.";
    logs: "The access log, which has the authority of each dossier. Votes that were replaced, and submissions that \
        were refused.",
        "Le journal des accès, où figure l’autorité destinataire de chaque dossier. Les votes remplacés et les actes \
        refusés.";
    bookkeeping: "The numbers of requests and their stored answers, and fingerprints of removed details and names.",
        "Les numéros des requêtes et leurs réponses enregistrées, et les empreintes des données et noms supprimés.";
    official_texts: "The other fields and the earlier versions of official lists.",
        "Les autres champs et les versions antérieures des listes officielles.";
    damaged: "Some data on your ministry’s node is damaged and cannot be read. This answer may therefore be \
        incomplete.",
        "Des données sont endommagées et illisibles sur le nœud de votre ministère. Cette réponse peut donc être \
        incomplète.";
    retained: "Recalled copies that your ministry retains ({}) cannot be opened, and were not searched.",
        "Les copies rappelées que votre ministère conserve ({}) ne peuvent pas être ouvertes et n’ont pas été examinées.";
    files: "Dossiers, exports and backups.", "Les dossiers, les exports et les sauvegardes.";
    kept: "What is kept, and for how long", "Ce qui est conservé, et pour combien de temps";
    kept_own: "Your ministry’s records are kept with all their versions until two of you erase them. A withdrawal or \
        a recall does not erase them.",
        "Les documents de votre ministère sont conservés avec toutes leurs versions jusqu’à ce que deux d’entre vous \
        les effacent. Un retrait ou un rappel ne les efface pas.";
    kept_copies: "A partner’s record is kept until that partner takes it back, or its release ends. Ask the partner \
        to recall it.",
        "Le document d’un partenaire est conservé jusqu’à ce que celui-ci le reprenne ou que sa communication prenne \
        fin. Demandez-lui de le rappeler.";
    kept_entries: "An entry is kept after its delisting. Its text is erased only if the states decide so.",
        "Une inscription est conservée après sa radiation. Son texte n’est effacé que si les États le décident.";
    kept_always: "Official lists, the reasons for votes and the access log cannot be erased.",
        "Les listes officielles, les motifs des votes et le journal des accès ne peuvent pas être effacés.";
    kept_outside: "An erasure does not reach dossiers, exports, printouts or backups.",
        "Un effacement n’atteint ni les dossiers, ni les exports, ni les impressions, ni les sauvegardes.";
    limits: "Not covered: anything above your clearance, logs and files. Read what is searched and kept",
        "Non couverts : ce qui dépasse votre habilitation, les journaux et les fichiers. Lire ce qui est examiné et \
        conservé";
} }

#[derive(Template)]
#[template(path = "personal_data.html")]
struct PersonalDataPage {
    words: &'static Words,
    form: Form,
    item: Item,
    tables: Vec<Table>,
    /// Whether the tables have records that can be ticked.
    has_ticks: bool,
    /// How many records of partners have the whole name. A copy says so.
    of_partners: usize,
    lists: Vec<(&'static str, Vec<String>)>,
}

impl PersonalDataPage {
    fn content(&self, marking: HighestMarking) -> Result<PageContent, Problem> {
        PageContent::new(self.words.title, marking, self)
    }
}

fn form(context: &RequestContext) -> PersonalDataPage {
    let words = Words::of(context.language);
    let kept = [words.kept_own, words.kept_copies, words.kept_entries, words.kept_always, words.kept_outside];
    PersonalDataPage {
        words,
        form: context.form(),
        item: context.field("name", words.name).hint(words.name_hint).into(),
        tables: Vec::new(),
        has_ticks: false,
        of_partners: 0,
        lists: vec![(words.kept, kept.map(str::to_owned).into())],
    }
}

async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (words, mut page) = (Words::of(context.language), form(context));
    let found = PersonalDataHits::find(context.node(), context.typed("name"), ROWS_MAX).await?;
    let mut columns = vec![words.what, words.place, words.fields, words.marking];
    columns.extend((context.person.role == Role::Operator).then_some(words.action));
    for (caption, is_partial) in [(words.whole, false), (words.partial, true)] {
        let rows =
            Vec::from_iter(found.holdings.iter().filter(|it| it.is_partial == is_partial).map(|it| row(context, it)));
        page.tables.extend((!rows.is_empty()).then(|| Table::new(context.language, caption, &columns, rows)));
    }
    page.has_ticks = found.holdings.iter().any(|it| can_be_ticked(context, it));
    let of_partners = found.holdings.iter().filter(|it| it.place == Place::PartnerCopy && !it.is_partial);
    page.of_partners = of_partners.count();
    page.lists.insert(0, (words.searched, found.searched.iter().map(|it| searched(words, it)).collect()));
    page.lists.insert(1, (words.not_searched, found.not_searched.iter().map(|it| not_searched(words, it)).collect()));
    let status = match (found.total, found.holdings.len() as u64) {
        (0, _) => words.nothing.to_owned(),
        (total, shown) if shown < total => fill(words.too_many, &[&shown.to_string(), &total.to_string()]),
        (total, _) => fill(words.found, &[&total.to_string()]),
    };
    let records = HighestMarking::of(found.holdings.iter().map(|it| it.banner.as_str()).filter(|it| !it.is_empty()));
    let ballots =
        HighestMarking::not_public(found.holdings.iter().any(|it| matches!(it.place, Place::Ballot | Place::Approval)));
    let cautions = found.unusually_not_searched().map(|part| not_searched(words, part));
    Ok(Done::show(page.content(records.and(&ballots))?.status(status.into()).cautions(cautions)))
}

fn row(context: &RequestContext, found: &PersonalDataHit) -> Vec<Cell> {
    let (language, words, id) = (context.language, Words::of(context.language), &found.id);
    let (place, to) = match found.place {
        Place::OwnRecord => (words.own, address_of_record(found)),
        Place::PartnerCopy => (words.copy, address_of_record(found)),
        Place::Entry => (words.entry, Some(format!("/list/{id}"))),
        Place::Ballot => (words.ballot, Some(format!("/ballots/{id}"))),
        Place::OfficialList => (words.official, None),
        Place::Approval => (words.approval, Some(format!("/approvals/{id}"))),
        Place::Unknown => ("", None),
    };
    let ended = found.ended.map_or("", |ended| match ended {
        Ended::Withdrawn => words.withdrawn,
        Ended::Recalled => words.recalled,
        Ended::Delisted => words.delisted,
        Ended::Merged => words.merged,
    });
    let title = Some(capitalised(&language.title(&found.title))).filter(|title| !title.is_empty());
    let title = Cell::link(title.as_deref().unwrap_or(place), to.unwrap_or_default());
    // Namesakes are found, too, so nothing is ticked beforehand.
    let title = if can_be_ticked(context, found) { title.tick(chosen::IDS, id, false) } else { title };
    let fields = Vec::from_iter(found.fields.iter().map(|field| language.term("field", field)));
    let mut row = vec![
        if found.place == Place::Ballot { title } else { title.note(id) },
        Cell::from(place).note(ended),
        Cell::from(capitalised(&fields.join(", "))).note(if found.is_only_in_history() {
            words.whole_record
        } else {
            ""
        }),
        if found.banner.is_empty() { Cell::default() } else { Cell::marking(&found.banner) },
    ];
    let erase = (found.place == Place::OwnRecord).then(|| Cell::link(words.erase, format!("/records/{id}/erase")));
    row.extend((context.person.role == Role::Operator).then(|| erase.unwrap_or_default()));
    row
}

fn can_be_ticked(context: &RequestContext, found: &PersonalDataHit) -> bool {
    context.person.role == Role::Operator && found.place == Place::OwnRecord
}

fn address_of_record(found: &PersonalDataHit) -> Option<String> {
    match (found.kind, &found.title.code) {
        // A closed copy has no page.
        (None, _) => None,
        (Some(RecordKind::Inquiry), _) => Some(format!("/inquiries/{}", found.id)),
        (_, Some(Title::Opinion { proposal, .. } | Title::CoveringNote { proposal })) => {
            record_page::address_of(*proposal)
        }
        (_, Some(Title::DelistingRequest { entry })) => Some(format!("/list/{entry}")),
        _ => record_page::address_of(found.id.parse().ok()?),
    }
}

fn searched(words: &Words, what: &Coded<Searched>) -> String {
    let (text, count) = match &what.code {
        Some(Searched::OwnRecords { count }) => (words.own_records, count),
        Some(Searched::PartnerCopies { count }) => (words.copies, count),
        Some(Searched::Entries { count }) => (words.entries, count),
        Some(Searched::Ballots { count }) => (words.ballots, count),
        Some(Searched::OfficialRecords { count }) => (words.official_records, count),
        Some(Searched::Approvals { count }) => (words.approvals, count),
        None => return what.english.clone(),
    };
    fill(text, &[&count.to_string()])
}

fn not_searched(words: &Words, what: &Coded<NotSearched>) -> String {
    let text = match what.code {
        Some(NotSearched::AboveClearance) => words.above,
        Some(NotSearched::UnderErasedEntries) => words.under_erased,
        Some(NotSearched::EarlierAnnulments) => words.earlier_annulments,
        Some(NotSearched::ClosedCopies) => words.closed,
        Some(NotSearched::Decisions) => words.decisions,
        Some(NotSearched::OfficialTexts) => words.official_texts,
        Some(NotSearched::Damaged) => words.damaged,
        Some(NotSearched::Files) => words.files,
        Some(NotSearched::Administration) => words.administration,
        Some(NotSearched::Logs) => words.logs,
        Some(NotSearched::Bookkeeping) => words.bookkeeping,
        Some(NotSearched::RetainedCopies { count }) => return fill(words.retained, &[&count.to_string()]),
        None => &what.english,
    };
    text.to_owned()
}
