//! Checks every entry of the access log against its signed checkpoints.

use std::ops::ControlFlow;
use std::sync::Arc;

use askama::Template;
use comity_client::Node;
use comity_client::log_check::{LogCheck, LogFault};
use comity_client::log_proof::Tampering;

use super::progress;
use super::proof::{Proof, facts};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Integrity of the access log", "Intégrité du journal des accès";
    intact: "No entry has been changed or removed", "Aucune entrée n’a été modifiée ni supprimée";
    here: "The console has verified the log against its signed checkpoint. Entries: {}.",
        "La console a vérifié le journal au regard de son point de contrôle signé. Nombre d’entrées : {}.";
    by_node: "The log was checked by this node against its signed checkpoint. Entries: {}.", "Le journal a été contrôlé par ce nœud au regard de son point de contrôle signé. Nombre d’entrées : {}.";
    independent: "For a check that does not rely on the node, run “comity audit verify” on another computer.", "Pour un contrôle indépendant du nœud, exécutez « comity audit verify » sur un autre ordinateur.";
    alone: "The log matches its checkpoint, but too few states have countersigned it", "Le journal est conforme à son \
        point de contrôle, mais trop peu d’États l’ont contresigné";
    newer: "The most recent entries are signed only by your ministry’s node.", "Les entrées les plus récentes ne sont signées que par le nœud de votre ministère.";
    archived: "Entries in archive files, of which only the hashes were checked: {}.", "Entrées versées aux archives, dont seules les empreintes ont été contrôlées : {}.";
    lost: "The log matches its checkpoint, but part of it has been declared lost", "Le journal est conforme à son point de contrôle, mais une partie en a été déclarée perdue";
    failed: "The log has failed the check", "Le contrôle du journal a échoué";
    report: "Report this to your security officer now. Do not rely on searches of the log until it has been explained.", "Signalez-le sans délai à votre officier de sécurité. Ne vous fiez pas aux recherches dans le journal tant que la cause n’est pas établie.";
    edited: "At least one of entries {} to {} was changed after it was signed.", "Au moins une des entrées {} à {} a été modifiée après sa signature.";
    withheld: "Entries {} to {} are missing.", "Les entrées {} à {} sont manquantes.";
    missing: "Entry {} is missing.", "L’entrée {} est manquante.";
    rewritten: "The log does not continue the one that other states have countersigned.", "Le journal ne prolonge pas \
        celui que d’autres États ont contresigné.";
    sign_off: "The node names an earlier review that is not in its log.",
        "Le nœud mentionne une revue antérieure qui ne figure pas dans son journal.";
    unreadable: "An entry cannot be read.", "Une entrée est illisible.";
    index: "The entries are intact, but the node’s search index does not match them.", "Les entrées sont intactes, mais l’index de recherche du nœud ne leur correspond pas.";
    files: "These archive files are not in the node’s archive folder, or have been changed: {}. Ask your administrator where they are kept.", "Ces fichiers d’archive sont absents du dossier d’archives du nœud, ou ont été modifiés : {}. Demandez à votre administrateur où ils sont conservés.";
    incomplete: "The check could not be completed", "Le contrôle n’a pas pu être mené à son terme";
    lost_entries: "Entries lost or unconfirmed: {}. Later ones that no other state had seen may be lost, too.",
        "Entrées perdues ou non confirmées : {}. D’autres, qu’aucun État n’avait encore vues, peuvent manquer aussi.";
} }

#[derive(Template)]
#[template(path = "audit/proof.html")]
struct Page {
    proof: Proof,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let read = |node: Arc<Node>, progress| Box::pin(async move { LogCheck::run(&node, progress).await });
    match progress::result(context, words.title, &context.shared.log_checks, read).await? {
        ControlFlow::Break(page) => Ok(page),
        ControlFlow::Continue((id, check)) => {
            // The page has no time, so opening it again must check again.
            context.shared.log_checks.forget(&id);
            PageContent::new(words.title, HighestMarking::default(), &Page { proof: result(context, &check) })
        }
    }
}

pub(super) fn result(context: &RequestContext, check: &LogCheck) -> Proof {
    let words = Words::of(context.language);
    let facts = facts(context.language, check.cosigned.checkpoint.size, &check.cosigned.attested);
    if let Some(fault) = &check.fault {
        let (title, class) = match fault {
            LogFault::Archives(_) => (words.incomplete, "warning"),
            LogFault::Tampering(_) | LogFault::UnreadableLeaf | LogFault::Index | LogFault::SignOff => {
                (words.failed, "error")
            }
        };
        return Proof { title, sentence: describe(words, fault), class, facts };
    }
    let losses = check.losses.iter().count();
    let (title, class) = match (losses, check.cosigned.is_confirmed) {
        (0, true) => (words.intact, "success"),
        (0, false) => (words.alone, "warning"),
        _ => (words.lost, "warning"),
    };
    let is_by_node = context.is_served_by_node();
    let sentences = [
        Some(fill(if is_by_node { words.by_node } else { words.here }, &[&check.head.checkpoint.size.to_string()])),
        (losses > 0).then(|| fill(words.lost_entries, &[&check.losses.leaves().to_string()])),
        (check.archived > 0).then(|| fill(words.archived, &[&check.archived.to_string()])),
        (check.cosigned.checkpoint.size < check.head.checkpoint.size).then(|| words.newer.to_owned()),
        is_by_node.then(|| words.independent.to_owned()),
    ];
    Proof { title, sentence: sentences.into_iter().flatten().collect::<Vec<_>>().join(" "), class, facts }
}

fn describe(words: &Words, fault: &LogFault) -> String {
    let range = |text: &str, first: &u64, last: &u64| fill(text, &[&first.to_string(), &last.to_string()]);
    let what = match fault {
        LogFault::Archives(files) => return fill(words.files, &[&files.join(", ")]),
        LogFault::Index => words.index.to_owned(),
        LogFault::SignOff => words.sign_off.to_owned(),
        LogFault::UnreadableLeaf => words.unreadable.to_owned(),
        LogFault::Tampering(Tampering::Edited { first, last, .. }) => range(words.edited, first, last),
        LogFault::Tampering(Tampering::Withheld { first, last }) => range(words.withheld, first, last),
        LogFault::Tampering(Tampering::Missing { expected, .. }) => fill(words.missing, &[&expected.to_string()]),
        LogFault::Tampering(
            Tampering::RolledBack { .. }
            | Tampering::ClosedAgain { .. }
            | Tampering::Undeclared { .. }
            | Tampering::Rewritten { .. },
        ) => words.rewritten.to_owned(),
    };
    format!("{what} {}", words.report)
}
