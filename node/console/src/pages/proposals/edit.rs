//! The form for writing a proposal: a new one, one that begins with an entry or an official list, or a new version.

use askama::Template;
use comity_client::answer::{Entry, Record};
use comity_core::document::Document;
use comity_core::list::EntryId;
use comity_core::marking::{Marking, Tier};
use comity_core::proposal::Proposal;
use comity_core::subject::{Subject, SubjectKind};
use comity_core::{MemberId, Role};

use super::record::{form_etag, names, own_proposal};
use super::{form, official, read};
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, Confirm, Form, Item, Section};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    new: "A new proposal", "Une nouvelle proposition";
    change: "Edit the proposal on {}", "Modifier la proposition concernant {}";
    amend: "An amendment of the entry on {}", "Une modification de l’inscription de {}";
    amend_intro: "The form begins with the text as it is on the agreed list now. Write it as it should be. Before the states decide, you and they see the old and the new side by side.", "Le formulaire commence par le texte qui figure actuellement sur la liste commune. Écrivez-le tel qu’il devrait être. Avant la décision des États, vous et eux voyez l’ancien et le nouveau côte à côte.";
    official: "A new proposal, from official lists", "Une nouvelle proposition, d’après des listes officielles";
    official_intro: "The form begins with what these official lists say: {}. Check it, and describe its involvement with chemical weapons.", "Le formulaire commence par ce que disent ces listes officielles : {}. Vérifiez-le, et écrivez quel est le lien avec les armes chimiques.";
    intro: "A draft needs only the name. Everything is kept on your ministry’s node, nothing in this browser.", "Pour un projet, seul le nom est nécessaire. Tout est conservé sur le nœud de votre ministère, rien dans ce navigateur.";
    sentence: "this saves a draft in your ministry. No other state sees it.", "ceci enregistre un projet dans votre ministère. Aucun autre État ne le voit.";
    sentence_shared: "this saves a new version. Partners who have the old one lose it immediately; share the new one with them afterwards.", "ceci enregistre une nouvelle version. Les partenaires qui ont l’ancienne la perdent immédiatement ; partagez ensuite la nouvelle avec eux.";
    save: "Save the draft", "Enregistrer le projet";
    saved: "Saved: {}. No other state sees it yet.", "Enregistré : {}. Aucun autre État ne le voit encore.";
    withdrawn: "Saved: {}. These no longer have it, until you share the new version with them: {}.", "Enregistré : {}. Ceux-ci ne l’ont plus, jusqu’à ce que vous partagiez la nouvelle version avec eux : {}.";
    changed: "Somebody else changed this proposal while you were writing. If you save now, your text replaces theirs. First look at", "Quelqu’un d’autre a modifié cette proposition pendant que vous écriviez. Si vous enregistrez maintenant, votre texte remplace le sien. Consultez d’abord";
    their_text: "the text as it is now", "le texte actuel";
} }

#[derive(Template)]
#[template(path = "proposals/form.html")]
struct Edit {
    intro: String,
    words: &'static Words,
    form: Form,
    /// The version that will be replaced. Empty for a new proposal.
    etag: String,
    /// The entry or official record with which a new proposal begins. Empty if there is none.
    entry: String,
    record: String,
    /// The link to a newer version that somebody else wrote meanwhile.
    theirs: Option<Cell>,
    sections: Vec<Section>,
    confirm: Confirm,
}

/// The beginning of a new proposal.
struct Beginning {
    proposal: Proposal,
    title: String,
    intro: String,
}

/// Reads the beginning from the address or the hidden fields: empty, the text of an entry, or the data of official lists.
async fn beginning(visit: &Visit) -> Result<Beginning, Problem> {
    let words = Words::of(visit.language);
    let record = began_with(visit, "record");
    let marking = Marking::originator_only(Tier::Restricted);
    if !record.is_empty() {
        let designations = official::designations(visit, record).await?;
        let lists = designations.iter().map(|it| visit.language.term("official_list", it.record.list.as_str()));
        let lists: std::collections::BTreeSet<String> = lists.collect();
        let proposal = comity_core::gaps::draft(&designations, marking).ok_or(Problem::Missing)?;
        return Ok(Beginning {
            title: words.official.to_owned(),
            intro: fill(words.official_intro, &[&lists.into_iter().collect::<Vec<_>>().join(", ")]),
            proposal,
        });
    }
    let proposal = Proposal {
        title: String::new(),
        marking,
        subject: Subject::new(SubjectKind::Person),
        statement_of_case: String::new(),
        measures: Vec::new(),
        incidents: Vec::new(),
        involvement: Default::default(),
        assessment: None,
        sources: Vec::new(),
    };
    let Some(entry) = amended_entry(visit)? else {
        return Ok(Beginning { proposal, title: words.new.to_owned(), intro: words.intro.to_owned() });
    };
    let part = Entry::get(visit.node(), &entry).await?.text().map_err(|_| Problem::Missing)?;
    let proposal = Proposal {
        subject: part.subject,
        statement_of_case: part.statement_of_case,
        measures: part.measures,
        incidents: part.incidents,
        involvement: part.involvement,
        ..proposal
    };
    let title = fill(words.amend, &[proposal.subject.primary_name()]);
    Ok(Beginning { proposal, title, intro: words.amend_intro.to_owned() })
}

fn amended_entry(visit: &Visit) -> Result<Option<EntryId>, Problem> {
    let entry = Some(began_with(visit, "entry")).filter(|entry| !entry.is_empty());
    entry.map(str::parse).transpose().map_err(|_| Problem::Missing)
}

fn began_with<'a>(visit: &'a Visit, name: &str) -> &'a str {
    if visit.typed(name).is_empty() { visit.asked(name) } else { visit.typed(name) }
}

pub(super) async fn show_new(visit: &Visit) -> Result<PageContent, Problem> {
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let words = Words::of(visit.language);
    let Beginning { proposal, title, intro } = beginning(visit).await?;
    let page = Edit {
        intro,
        words,
        form: visit.form(),
        etag: String::new(),
        entry: began_with(visit, "entry").to_owned(),
        record: began_with(visit, "record").to_owned(),
        theirs: None,
        sections: form::sections(visit, &proposal).await?,
        confirm: Confirm::new(visit.language, words.sentence, words.save),
    };
    PageContent::new(title, read::chosen_marking(visit), &page)
}

pub(super) async fn create(visit: &Visit) -> Result<Done, Problem> {
    let proposal = read::read(visit, beginning(visit).await?.proposal)?;
    let document = Document::Proposal(Box::new(proposal));
    saved(visit, &Record::create(visit.node(), &document, amended_entry(visit)?.as_ref()).await?, &[])
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let words = Words::of(visit.language);
    let (record, proposal) = own_proposal(visit).await?;
    let is_shared = !record.all_shares.is_empty();
    let seen = visit.typed("etag");
    let is_changed = !seen.is_empty() && seen != record.etag.to_string();
    let page = Edit {
        intro: words.intro.to_owned(),
        words,
        form: visit.form(),
        etag: record.etag.to_string(),
        entry: String::new(),
        record: String::new(),
        theirs: is_changed.then(|| Cell::link(words.their_text, format!("/proposals/{}", record.id))),
        sections: form::sections(visit, &proposal).await?,
        confirm: Confirm::new(
            visit.language,
            if is_shared { words.sentence_shared } else { words.sentence },
            words.save,
        ),
    };
    let title = fill(words.change, &[proposal.subject.primary_name()]);
    let marking = HighestMarking::of([record.banner.as_str()]).and(&read::chosen_marking(visit));
    PageContent::new(title, marking, &page)?.with_undecided(visit, &record.id).await
}

pub(super) async fn replace(visit: &Visit) -> Result<Done, Problem> {
    let (record, proposal) = own_proposal(visit).await?;
    let proposal = read::read(visit, proposal)?;
    let updated =
        Record::update(visit.node(), record.id, form_etag(visit)?, &Document::Proposal(Box::new(proposal))).await?;
    saved(visit, &updated, &record.shared_with)
}

/// `lost_by`: the partners that had the version before.
fn saved(visit: &Visit, record: &Record, lost_by: &[MemberId]) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let text = if lost_by.is_empty() { words.saved } else { words.withdrawn };
    let message = fill(text, &[&visit.language.record_title(record), &names(visit.language, lost_by)]);
    Ok(Done::new(format!("/proposals/{}", record.id), message).marked(&record.banner))
}
