//! Proposes to erase the earlier texts of an entry.

use comity_client::answer::{Entry, ListStatus};
use comity_core::Role;
use comity_core::list::entry_graph::{EntryGraph, LinkTargetStatus, LinkedText};
use comity_core::list::{EntryId, EntryTexts, Motion};
use comity_core::subjects::subject::Link;

use super::delist;
use super::entry::{breadcrumbs, entry_of, name};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, FormPage};
use crate::list::publications::publications;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Propose to erase earlier texts of {}", "Proposer l’effacement de textes antérieurs de {}";
    intro: "A text that an amendment has replaced stays in the published files. If the states agree, it is erased \
        there and on every node, permanently. Copies that others have made stay.",
        "Un texte remplacé par une modification reste dans les fichiers publiés. Si les États l’acceptent, il en est \
        effacé définitivement, ainsi que de chaque nœud. Les copies faites par des tiers subsistent.";
    which: "Up to which text should all be erased?", "Jusqu’à quel texte faut-il tout effacer ?";
    text: "Text no. {}, adopted on {}", "Texte nº {}, adopté le {}";
    lost: "Not in the last text: {}", "Absent du dernier texte : {}";
    last: "This is the last text, with the name. It can go only once every state has ended its measures.",
        "C’est le dernier texte, avec le nom. Il ne peut être effacé qu’une fois toutes les mesures levées.";
    choose: "Select a text.", "Sélectionnez un texte.";
    statement: "Statement of reasons, which is published", "Motifs de l’effacement, qui sont publiés";
    statement_hint: "Do not repeat in it what is erased.", "N’y reprenez pas ce qui est effacé.";
    none: "This entry has no earlier text. To remove something from its present text, have it amended first.",
        "Cette inscription n’a pas de texte antérieur. Pour retirer un élément de son texte actuel, faites-la \
        d’abord modifier.";
    merged: "This entry was merged into another. Its last text cannot be erased: it stays in the published proof.",
        "Cette inscription a été fusionnée avec une autre. Son dernier texte ne peut pas être effacé : il reste dans \
        la preuve publiée.";
    needs_rules: "Texts can be erased once the states have adopted version 4 of the rules.",
        "Les textes ne peuvent être effacés qu’après l’adoption de la version 4 des règles par les États.";
} }

/// The entries that this one links to, so that an earlier link to one of their records is known to stay.
async fn linked_entries(context: &RequestContext, entry: &Entry) -> Result<EntryGraph, Problem> {
    let links = entry.text().map(|text| text.into_part().subject.links).unwrap_or_default();
    let ids = Vec::from_iter(links.iter().filter_map(Link::number));
    let linked = Entry::with_texts(context.node(), &ids).await?;
    let part = |it: &Entry| Some((it.id.clone(), LinkTargetStatus::Listed, LinkedText::of(&it.text().ok()?.subject)));
    Ok(EntryGraph::new(linked.iter().filter_map(part)))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, common) =
        (context.language, Words::of(context.language), delist::Words::of(context.language));
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(context).await?;
    let (title, leaves) = (fill(words.title, &[&name(&entry)]), publications(context, &entry.id).await?);
    let texts = EntryTexts::of(leaves.iter().map(|leaf| &leaf.publication));
    let most = texts.superseded() + usize::from(!entry.is_listed() && entry.merged_into.is_none());
    let offered = (1_usize..).zip(leaves.iter().filter(|leaf| leaf.sets_text())).take(most).skip(texts.erased);
    let network = linked_entries(context, &entry).await?;
    let choices = Vec::from_iter(offered.filter_map(|(number, leaf)| {
        let lost = leaf.public_part()?.lost_by_erasure(entry.text().ok().as_deref(), &network);
        let lost = if lost.is_empty() { String::new() } else { language.parts(&lost.texts, &lost.fields) };
        let adopted = language.time(Some(leaf.publication.list_time.to_jiff()));
        let choice = Choice::new(number.to_string(), fill(words.text, &[&number.to_string(), &adopted]));
        Some(match lost.as_str() {
            _ if number > texts.superseded() => choice.note(words.last),
            "" => choice,
            lost => choice.note(fill(words.lost, &[lost])),
        })
    }));
    let merged = entry.merged_into.is_some().then_some(words.merged);
    let is_too_early = ListStatus::get(context.node()).await?.rules_version < 4;
    if is_too_early || choices.is_empty() {
        let why = if is_too_early { words.needs_rules } else { merged.unwrap_or(words.none) };
        let page = PageContent { title, ..PageContent::default() };
        return Ok(page.breadcrumbs(breadcrumbs(language, &entry)).cautions([why]));
    }
    let items = vec![
        context.choices("count", words.which, choices).into(),
        context.field("statement", words.statement).hint(words.statement_hint).rows(4).into(),
    ];
    let ask = CompleteForm::new(context.form(), items, Confirm::new(language, common.sentence, common.send));
    let intro = Vec::from_iter([words.intro].into_iter().chain(merged)).join(" ");
    let page = PageContent::new(title, HighestMarking::default(), &FormPage { intro, ask })?;
    page.breadcrumbs(breadcrumbs(language, &entry)).with_undecided(context, &entry.id).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let entry: EntryId = context.parsed_id("id")?;
    let count =
        context.typed("count").parse().map_err(|_| Problem::field("count", Words::of(context.language).choose))?;
    delist::table_motion(context, format!("/list/{entry}"), Motion::EraseTexts { entry, count }).await
}
