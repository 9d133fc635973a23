//! The pinned keys, and an auditor's confirmation of a change that was made on the node's machine.

use std::collections::BTreeMap;

use askama::Template;
use comity_client::answer::PinnedKeys;
use comity_core::members::pins::{PINS, Pins, Restriction};
use comity_core::{Role, SpiffeId};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Change, CompleteForm, Confirm, Fact, Item, Row, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PATH: &str = "/staff/keys";
/// The hidden field with the version that the page shows.
const VERSION: &str = "version";

texts! { pub(super) struct Words {
    title: "Pinned keys", "Clés épinglées";
    intro: "Your administrator can issue a certificate in anybody’s name. While pinning is on, the node admits only \
        the keys that a policy officer and an approver have listed here.",
        "Votre administrateur peut délivrer un certificat au nom de n’importe qui. Lorsque l’épinglage est activé, le \
        nœud n’admet que les clés inscrites ici par un responsable des politiques et un approbateur.";
    pinning: "Pinning", "Épinglage";
    on: "On: only the listed keys are admitted", "Activé : seules les clés inscrites sont admises";
    off: "Off: every certificate from your ministry is admitted",
        "Désactivé : tout certificat de votre ministère est admis";
    imports_only: "May only import official lists", "Ne peut qu’importer des listes officielles";
    last: "Last change", "Dernière modification";
    author: "Requested by", "Demandée par";
    approver: "Approved by", "Approuvée par";
    name: "Name", "Nom";
    role: "Role", "Rôle";
    key: "Fingerprint of the key", "Empreinte de la clé";
    key_of: "Key of {} as {}", "Clé de {} comme {}";
    unconfirmed: "These keys were changed on the node’s machine ({}), without two people. An auditor must find out \
        why, and confirm it.",
        "Ces clés ont été modifiées sur le serveur du nœud ({}), sans l’accord de deux personnes. Un auditeur doit en \
        établir la raison et le confirmer.";
    see_log: "See who changed what", "Voir qui a modifié quoi";
    sentence: "the warning ends for everybody. Nothing else changes.",
        "l’avertissement disparaît pour tous. Rien d’autre ne change.";
    button: "Confirm the change", "Confirmer la modification";
    confirmed: "You have confirmed the change.", "Vous avez confirmé la modification.";
    read_only: "May only read", "Ne peut que lire";
    drafts_only: "May only read and write drafts", "Ne peut que lire et rédiger des projets";
} }

#[derive(Template)]
#[template(path = "pins.html")]
struct Keys {
    words: &'static Words,
    facts: Vec<Fact>,
    table: Table,
    unconfirmed: Option<String>,
    form: Option<CompleteForm>,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let found = PinnedKeys::get(context.node()).await?;
    let colleague =
        |label, who: &Option<SpiffeId>| Fact::several(label, who.iter().map(|who| context.colleague(&who.to_string())));
    let restricted =
        |to| Fact::several(label(words, to), found.pins.names(to).iter().map(|it| context.display_name(it)));
    let facts = [
        Some(Fact::new(words.pinning, if found.pins.enforced { words.on } else { words.off })),
        restricted(Restriction::Imports),
        restricted(Restriction::Reading),
        restricted(Restriction::Drafting),
        Fact::several(words.last, found.apply_time.map(|at| language.time(Some(at)))),
        colleague(words.author, &found.author),
        colleague(words.approver, &found.approver),
    ];
    let rows = found.pins.pins().map(|(name, role, key)| {
        vec![
            Cell::from(context.display_name(name)),
            language.role(role).into(),
            grouped_digits(&key.to_string()).into(),
        ]
    });
    let form = (context.person.role == Role::Auditor && found.unconfirmed_time.is_some()).then(|| {
        let confirm = Confirm::new(language, words.sentence, words.button);
        CompleteForm::new(context.form(), Vec::new(), confirm).hidden(VERSION, found.version.to_string())
    });
    let page = Keys {
        words,
        facts: facts.into_iter().flatten().collect(),
        table: Table::new(language, words.title, &[words.name, words.role, words.key], rows.collect()),
        unconfirmed: found.unconfirmed_time.map(|at| fill(words.unconfirmed, &[&language.time(Some(at))])),
        form,
    };
    PageContent::new(words.title, HighestMarking::default(), &page)?.with_undecided(context, PINS).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    PinnedKeys::confirm(context.node(), context.typed(VERSION).parse().unwrap_or_default()).await?;
    Ok(Done::new(PATH, Words::of(context.language).confirmed))
}

fn label(words: &Words, restriction: Restriction) -> &'static str {
    match restriction {
        Restriction::Imports => words.imports_only,
        Restriction::Reading => words.read_only,
        Restriction::Drafting => words.drafts_only,
    }
}

/// What an approver reads: each thing that differs, or everything if there is no `before`.
pub(crate) fn change(language: Language, title: &str, before: Option<&Pins>, after: &Pins) -> Change {
    let words = Words::of(language);
    // By their place on the page, and their label.
    let mut rows = BTreeMap::<(u8, String), (Vec<String>, Vec<String>)>::new();
    for (pins, is_new) in before.map(|before| (before, false)).into_iter().chain([(after, true)]) {
        let mut add = |place, label: &str, value: &str| {
            let (old, new) = rows.entry((place, label.to_owned())).or_default();
            if is_new { new } else { old }.push(value.to_owned());
        };
        add(0, words.pinning, if pins.enforced { words.on } else { words.off });
        pins.restricted().for_each(|(name, restriction)| add(1, label(words, restriction), name));
        for (name, role, key) in pins.pins() {
            add(2, &fill(words.key_of, &[name, language.role(role)]), &grouped_digits(&key.to_string()));
        }
    }
    let changed = rows.into_iter().filter(|(_, (old, new))| old != new);
    Change::of_rows(language, title, changed.map(|((_, label), (old, new))| Row::new(label, &old, &new)).collect())
}

/// A fingerprint in groups of eight digits, which people can read to each other.
fn grouped_digits(fingerprint: &str) -> String {
    Vec::from_iter(fingerprint.as_bytes().chunks(8).map(String::from_utf8_lossy)).join(" ")
}
