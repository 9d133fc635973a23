//! The chain of custody of the material behind an own evidence reference, and the form that adds a handover to it.

use askama::Template;
use comity_client::answer::{Record, RecordChange};
use comity_core::messages::reason::Reason;
use comity_core::messages::rpc::Rpc;
use comity_core::records::document::CustodyEvent;
use comity_core::values::timestamp::Timestamp;
use jiff::civil::Time;

use super::editor::reader::FormReader;
use super::record_page::own_evidence;
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::language::time_zone;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Item, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Chain of custody", "Chaîne de conservation";
    handovers: "Handovers, earliest first", "Remises, par ordre chronologique";
    add: "Record a handover", "Consigner une remise";
    day: "Date", "Date";
    day_hint: "For example, 4 April 2017.", "Par exemple : 4 avril 2017.";
    time: "Time", "Heure";
    time_hint: "For example, 14:30. It is now {}.", "Par exemple : 14:30. Date et heure actuelles : {}.";
    from: "Handed over by", "Remis par";
    to: "Received by", "Reçu par";
    seal: "Seal number", "Numéro de scellé";
    note: "Note", "Observations";
    check: "Integrity check", "Contrôle d’intégrité";
    checked: "The recipient checked the fingerprint, and it matched", "Le destinataire a vérifié l’empreinte, qui est conforme";
    no_from: "Enter who handed the material over.", "Indiquez qui a remis la pièce.";
    no_to: "Enter who received the material.", "Indiquez qui a reçu la pièce.";
    no_time: "Enter a time such as 14:30.", "Saisissez une heure, par exemple 14:30.";
    future: "This is in the future. Enter when the handover took place.", "Cette date est dans le futur. Indiquez quand la remise a eu lieu.";
    early: "This is earlier than the last handover, on {}. Record handovers in order.", "Cette date est antérieure à la dernière remise, du {}. Consignez les remises dans l’ordre.";
    sentence: "the handover is added permanently. If the reference is shared, a second person must approve it first.", "la remise est consignée définitivement. Si la référence est partagée, une seconde personne doit d’abord l’approuver.";
    frozen: "A partner has an earlier share, which can give it no new version. Take the reference back from that \
        partner, or share it again, and then record the handover.",
        "Un partage antérieur ne peut plus transmettre de nouvelle version à un partenaire. Reprenez-lui la référence \
        ou partagez-la de nouveau, puis consignez la remise.";
    send: "Record the handover", "Consigner la remise";
    done: "The handover has been recorded.", "La remise a été consignée.";
} }

pub(super) const PAGES: &[Page] = &[Page {
    path: "/evidence/{id}/handover",
    call: Rpc::named("RecordService/AddCustodyEvent"),
    in_navigation: None,
    show: |context| Box::pin(show(context)),
    send: Some(|context| Box::pin(send(context))),
}];

#[derive(Template)]
#[template(path = "handover.html")]
struct Custody {
    words: &'static Words,
    table: Table,
    /// `None` for a reference that was withdrawn or recalled.
    form: Option<CompleteForm>,
}

async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (record, evidence) = own_evidence(context).await?;
    let rows = evidence.custody.iter().map(|event| {
        vec![
            Cell::from(language.time(Some(event.at.to_jiff()))),
            Cell::from(&event.from),
            Cell::from(&event.to).note(if event.hash_checked { words.checked } else { "" }),
            event.seal.clone().unwrap_or_default().into(),
            event.note.clone().unwrap_or_default().into(),
        ]
    });
    let table = Table::new(
        language,
        words.handovers,
        &[words.day, words.from, words.to, words.seal, words.note],
        rows.collect(),
    );
    let holder = evidence.custody.last().map(|event| &event.to).or(evidence.holder.as_ref());
    let mut items: Vec<Item> = vec![
        context.field("from", words.from).value(holder.cloned().unwrap_or_default()).into(),
        context.field("to", words.to).into(),
        context.field("at", words.day).hint(words.day_hint).into(),
        context
            .field("time", words.time)
            .hint(fill(words.time_hint, &[&language.time(Some(jiff::Timestamp::now()))]))
            .into(),
        context.field("seal", words.seal).into(),
        context.field("note", words.note).into(),
    ];
    if evidence.sha256.is_some() {
        items.push(context.choices("hash_checked", words.check, vec![Choice::new("yes", words.checked)]).many().into());
    }
    let form = CompleteForm::new(context.form(), items, Confirm::new(language, words.sentence, words.send));
    let page = Custody { words, table, form: (!record.is_withdrawn_or_recalled()).then_some(form) };
    let content = PageContent::new(words.title, HighestMarking::of([record.banner.as_str()]), &page)?;
    let content = content.breadcrumbs(vec![(evidence.title, format!("/evidence/{}", record.id))]);
    content.with_undecided(context, &record.id).await
}

async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let (record, evidence) = own_evidence(context).await?;
    let mut reader = FormReader::new(context.language, context.typed.clone());
    let (from, to) = (reader.required("from", words.no_from), reader.required("to", words.no_to));
    let at = instant(&mut reader, evidence.custody.last().map(|event| event.at));
    reader.check()?;
    let (seal, note, hash_checked) =
        (reader.optional("seal"), reader.optional("note"), context.typed("hash_checked") == "yes");
    let event = CustodyEvent { from, to, at: at.ok_or(Problem::NotMade)?, seal, hash_checked, note };
    let added = Record::add_custody_event(context.node(), record.id, &event).await;
    // A withdrawal and a recall have reasons of their own.
    if added.as_ref().is_err_and(|error| error.reason() == Some(Reason::RecordState)) {
        return Err(Problem::field("shares", words.frozen));
    }
    match added? {
        RecordChange::Done(_) => Ok(Done::new(&context.path, words.done)),
        RecordChange::Pending(approval) => {
            Box::pin(signatures::pending_result(context, context.path.clone(), *approval, |_| false)).await
        }
    }
}

/// The typed day and time, in the zone in which pages show times. `None` after an error.
fn instant(reader: &mut FormReader, last: Option<Timestamp>) -> Option<Timestamp> {
    let (language, words) = (reader.language, Words::of(reader.language));
    let day = language.read_day(reader.typed.get("at")).map_err(|why| reader.wrong("at", why));
    let time = reader.typed.get("time").replace(' ', "").replace(['h', '.'], ":");
    let time = Time::strptime("%H:%M", time).map_err(|_| reader.wrong("time", words.no_time));
    let at = day.ok()?.to_datetime(time.ok()?).to_zoned_datetime(time_zone::local()).map(|at| at.timestamp());
    let Some(at) = at.ok().filter(|at| *at <= jiff::Timestamp::now()).map(Timestamp::from_jiff) else {
        reader.wrong("at", words.future);
        return None;
    };
    if let Some(last) = last.filter(|last| at < *last) {
        reader.wrong("at", fill(words.early, &[&language.time(Some(last.to_jiff()))]));
    }
    Some(at)
}
