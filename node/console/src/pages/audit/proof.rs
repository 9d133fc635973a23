//! Says whether the shown part of the log is proved, and which states have cosigned it until when.

use comity_client::accesses::{Occurrences, Touch};
use comity_client::log_trust::{cosigned_checkpoint, prove};
use comity_core::audit::access::Attested;
use jiff::Timestamp;

use super::question::Question;
use super::unverified::not_proven;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Fact};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    proven: "These results have been verified", "Ces résultats ont été vérifiés";
    proven_sentence: "The first and last entry behind each row were verified by the console: they are in the log \
        unchanged, and other states have since countersigned it.", "La première et la dernière entrée de chaque ligne \
        ont été vérifiées par la console : elles figurent inchangées dans le journal, que d’autres États ont \
        contresigné depuis.";
    checked: "These results have been checked by this node", "Ces résultats ont été contrôlés par ce nœud";
    checked_sentence: "The first and last entry behind each row were checked by this node: they are in the log \
        unchanged, and other states have since countersigned it.", "La première et la dernière entrée de chaque ligne \
        ont été contrôlées par ce nœud : elles figurent inchangées dans le journal, que d’autres États ont \
        contresigné depuis.";
    alone: "Other states have not yet countersigned all of these entries", "Les autres États n’ont pas encore \
        contresigné toutes ces entrées";
    alone_sentence: "For now, they are signed only by your ministry’s node. Countersignatures are requested every \
        minute, so reload this page shortly.", "Pour l’instant, elles ne sont signées que par le nœud de votre \
        ministère. Les contresignatures sont demandées chaque minute : actualisez cette page dans un instant.";
    cosigned: "Other states have countersigned the log", "D’autres États ont contresigné le journal";
    cosigned_sentence: "Any change to an entry would be detected.", "Toute modification d’une entrée serait détectée.";
    by: "Countersigned by", "Contresigné par";
    nobody: "nobody yet", "personne pour le moment";
    of: "{} of {} other states; {} are needed", "{} des {} autres États ; {} sont nécessaires";
    up_to: "Up to entry", "Jusqu’à l’entrée";
    when: "Last countersigned", "Dernière contresignature";
    other: "an entry of the access log differs from the result of the node’s search", "une entrée du journal des accès n’est pas ce que la recherche du nœud a indiqué";
} }

/// The content of the box below an answer.
pub(super) struct Proof {
    pub(super) title: &'static str,
    pub(super) sentence: String,
    /// The style of the box.
    pub(super) class: &'static str,
    pub(super) facts: Vec<Fact>,
}

/// For the log as a whole.
pub(super) async fn of_log(context: &RequestContext) -> Result<Vec<Fact>, Problem> {
    let cosigned = cosigned_checkpoint(context.node()).await.map_err(|error| not_proven(context.language, error))?;
    Ok(facts(context.language, cosigned.checkpoint.size, &cosigned.attested))
}

/// For the rows on a page. The first and the last entry of each row are fetched with their proofs, and must match the row. The times of the
/// row are taken from them.
pub(super) async fn of_rows(
    context: &RequestContext,
    question: &Question,
    rows: Vec<&mut (Touch, Occurrences)>,
) -> Result<Proof, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let mut leaves: Vec<u64> = rows.iter().flat_map(|(_, seen)| [seen.first_leaf, seen.last_leaf]).collect();
    leaves.sort_unstable();
    leaves.dedup();
    if leaves.is_empty() {
        let cosigned =
            cosigned_checkpoint(context.node()).await.map_err(|error| not_proven(context.language, error))?;
        let (title, sentence, class) = match cosigned.is_confirmed {
            true => (words.cosigned, words.cosigned_sentence, "success"),
            false => (words.alone, words.alone_sentence, "warning"),
        };
        return Ok(Proof {
            title,
            sentence: sentence.to_owned(),
            class,
            facts: facts(language, cosigned.checkpoint.size, &cosigned.attested),
        });
    }
    let proven = prove(context.node(), leaves).await.map_err(|error| not_proven(language, error))?;
    for (touch, seen) in rows {
        for (leaf, at) in [(seen.first_leaf, &mut seen.first), (seen.last_leaf, &mut seen.last)] {
            // INVARIANT: a row is only called proved if the proved entry says the same.
            let access = proven.accesses.iter().find(|access| access.leaf == leaf);
            let access = access.filter(|access| question.rows(access).contains(touch));
            *at = access.ok_or_else(|| Problem::NotProved(words.other.to_owned()))?.record.at;
        }
    }
    let (title, sentence, class) = match proven.attested.is_witnessed() {
        true if context.is_served_by_node() => (words.checked, words.checked_sentence, "success"),
        true => (words.proven, words.proven_sentence, "success"),
        false => (words.alone, words.alone_sentence, "warning"),
    };
    Ok(Proof { title, sentence: sentence.to_owned(), class, facts: facts(language, proven.size, &proven.attested) })
}

pub(super) fn facts(language: Language, size: u64, attested: &Attested) -> Vec<Fact> {
    let words = Words::of(language);
    let names: Vec<&str> = attested.cosigners.iter().map(|(member, _)| language.member(member.as_str())).collect();
    let names = if names.is_empty() { words.nobody.to_owned() } else { names.join(", ") };
    let counts = [attested.cosigners.len(), attested.others, attested.needed].map(|count| count.to_string());
    let last = attested.cosigners.iter().map(|(_, seconds)| *seconds).max();
    let last = last.and_then(|seconds| Timestamp::from_second(i64::try_from(seconds).ok()?).ok());
    let cosigned = Cell::from(names).note(fill(words.of, &counts.each_ref().map(String::as_str)));
    let mut facts = vec![Fact::new(words.by, cosigned), Fact::new(words.up_to, size.saturating_sub(1).to_string())];
    facts.extend(last.map(|last| Fact::new(words.when, language.time(Some(last)))));
    facts
}
