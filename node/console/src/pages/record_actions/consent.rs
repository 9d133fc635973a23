//! The request for an originator's consent to use its record in proceedings.

use comity_client::answer::{NewReleaseRequest, OnwardRelease};
use comity_core::records::document::IntendedUse;

use super::release::{self, received_record};
use crate::approvals::signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{CompleteForm, Confirm};
use crate::messages::problem::Problem;
use crate::pages::last_day;
use crate::pages::proposals::record::terms;
use crate::pages::record_page::{self, RecordPage};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Ask for consent to use it in court", "Demander l’accord pour un usage en justice";
    lead: "If the originator consents, the record’s page shows that with its terms. They replace your present terms.",
        "Si l’émetteur donne son accord, la page du document l’indique avec ses conditions. Celles-ci remplacent vos \
        conditions actuelles.";
    court: "Court and case", "Juridiction et affaire";
    court_hint: "Name all proceedings in which you need it, also those for which you have consent already.",
        "Indiquez toutes les procédures concernées, y compris celles pour lesquelles vous avez déjà un accord.";
    no_court: "Enter the court and the case.", "Indiquez la juridiction et l’affaire.";
    until_hint: "For example, 31 March 2030. Leave it blank to keep your access as long as it is now.",
        "Par exemple : 31 mars 2030. Laissez ce champ vide pour conserver la durée actuelle de votre accès.";
} }

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, common) =
        (context.language, Words::of(context.language), release::Words::of(context.language));
    let record = received_record(context).await?;
    let items = vec![
        context.field("purpose", words.court).hint(words.court_hint).rows(2).into(),
        last_day::field(context, None).hint(words.until_hint).into(),
    ];
    let sentence = fill(common.sentence, &[&language.to_state(record.originator.as_str())]);
    let confirm = Confirm::new(language, sentence, record_page::Words::of(language).request_approval);
    let (about, form) = (terms(language, &record), Some(CompleteForm::new(context.form(), items, confirm)));
    RecordPage { lead: words.lead.to_owned(), about, form, ..RecordPage::default() }
        .below(context, words.title, &record)
        .await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    if context.typed("purpose").is_empty() {
        return Err(Problem::field("purpose", Words::of(context.language).no_court));
    }
    let until = last_day::typed_end(context);
    let new = NewReleaseRequest {
        record: context.parsed_id("id")?,
        to: context.person.member,
        purpose: context.typed("purpose").to_owned(),
        intended_use: Some(IntendedUse::Proceedings),
        until: until.map_err(|why| Problem::field(last_day::FIELD, why))?,
    };
    let approval = OnwardRelease::request(context.node(), new).await?;
    Box::pin(signatures::pending_result(context, format!("/releases/{}", approval.resource), approval, |_| false)).await
}
