//! Adds or removes a condition of the provider of own evidence.

use comity_client::answer::Record;
use comity_core::approvals::approval::CautionCode;
use comity_core::records::conditions::ConditionChange;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm};
use crate::messages::problem::Problem;
use crate::pages::record_page::{RecordPage, own_evidence};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "The provider’s conditions", "Conditions du fournisseur";
    lead: "Note what was promised to whoever provided this evidence. It never leaves your ministry’s node. A \
        colleague reads it before approving any share, answer, release or dossier with this reference.",
        "Consignez les engagements pris envers le fournisseur de cette pièce. Ils ne quittent jamais le nœud de \
        votre ministère. Un collègue les lit avant d’approuver tout partage, toute réponse, toute transmission ou \
        tout dossier comprenant cette référence.";
    shared: "The reference is already shared with {}. A new condition does not end that: recall it if you must.",
        "La référence est déjà partagée avec {}. Une nouvelle condition n’y met pas fin : rappelez-la au besoin.";
    new: "New condition", "Nouvelle condition";
    new_hint: "For example, “Ask the witness first”.", "Par exemple : « Consulter d’abord le témoin ».";
    add_sentence: "the condition is saved with the reference’s present marking. It can be removed, but not reworded \
        or erased.",
        "la condition est enregistrée avec le marquage actuel de la référence. Elle peut être supprimée, mais ni \
        reformulée ni effacée.";
    add: "Add the condition", "Ajouter la condition";
    remove_one: "Remove “{}”", "Supprimer « {} »";
    reason: "Why does “{}” no longer apply?", "Pourquoi « {} » ne s’applique-t-elle plus ?";
    remove_sentence: "approvers will still see the condition, with your name and your reason.",
        "les approbateurs verront toujours la condition, avec votre nom et votre motif.";
    remove: "Remove the condition", "Supprimer la condition";
    saved: "The conditions have been saved.", "Les conditions ont été enregistrées.";
} }

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

/// With `?remove=N`, the form removes that condition.
pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, (record, _)) = (context.language, Words::of(context.language), own_evidence(context).await?);
    let in_force = Vec::from_iter(record.cautions.iter().filter_map(|caution| match &caution.code {
        Some(CautionCode::Condition { number, text, .. }) => Some((number.to_string(), text)),
        _ => None,
    }));
    let form = |field, sentence, button| {
        CompleteForm::new(context.form(), vec![field], Confirm::new(language, sentence, button))
    };
    let mut page = RecordPage { lead: words.lead.to_owned(), ..RecordPage::default() };
    if let Some((number, text)) = in_force.iter().find(|(number, _)| number == context.carried("remove")) {
        let reason = context.field("reason", &fill(words.reason, &[text]));
        page.form = Some(form(reason.into(), words.remove_sentence, words.remove).hidden("remove", number));
    } else {
        page.form =
            Some(form(context.field("add", words.new).hint(words.new_hint).into(), words.add_sentence, words.add));
        for (number, text) in in_force {
            page.links.push(Cell::link(fill(words.remove_one, &[text]), format!("{}?remove={number}", context.path)));
        }
        if !record.shared_with.is_empty() {
            page.warning = fill(words.shared, &[&language.the_states(record.shared_with.iter().map(|it| it.as_str()))]);
        }
    }
    Ok(page.below(context, words.title, &record).await?.warning_of(language, &record.cautions))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let change = match context.typed("remove").parse() {
        Ok(number) => ConditionChange::Remove(number, context.typed("reason").to_owned()),
        Err(_) => ConditionChange::Add(context.typed("add").to_owned()),
    };
    Record::change_conditions(context.node(), context.parsed_id("id")?, change).await?;
    Ok(Done::new(&context.path, Words::of(context.language).saved))
}
