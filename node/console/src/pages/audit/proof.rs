//! Says whether the shown part of the log is proved, and which states have cosigned it until when.

use comity_client::accesses::{Seen, Touch};
use comity_client::log_trust::{cosigned_checkpoint, prove};
use comity_core::access::Attested;
use jiff::Timestamp;

use super::question::Question;
use super::unverified::not_proven;
use crate::language::Language;
use crate::parts::{Cell, Fact};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    proven: "What is shown here is verified", "Ce qui est affiché ici est vérifié";
    proven_sentence: "The first and the last entry behind each row were verified on this machine: they are in the log unchanged, and other states have cosigned it since.", "La première et la dernière entrée de chaque ligne ont été vérifiées sur cette machine : elles figurent dans le journal telles qu’elles ont été écrites, et d’autres États l’ont cosigné depuis.";
    alone: "Other states have not cosigned all of this yet", "D’autres États n’ont pas encore cosigné tout ceci";
    alone_sentence: "The entries are in the log that your ministry’s node signed. Until enough other states have cosigned it, they are signed only by that node. Cosignatures are requested every minute: reload this page then.", "Les entrées figurent dans le journal signé par le nœud de votre ministère. Tant que trop peu d’autres États l’ont cosigné, elles ne sont signées que par ce nœud. Ils sont sollicités chaque minute : consultez de nouveau cette page ensuite.";
    cosigned: "Other states have cosigned the log", "D’autres États ont cosigné le journal";
    cosigned_sentence: "Any change to an entry would be detected.", "Personne ne peut en modifier une entrée sans que cela se voie.";
    by: "Cosigned by", "Cosigné par";
    nobody: "nobody yet", "personne pour le moment";
    of: "{} of {} other states; {} are needed", "{} des {} autres États ; {} sont nécessaires";
    up_to: "Up to entry", "Jusqu’à l’entrée";
    when: "Last cosigned", "Dernière cosignature";
    other: "an entry of the access log differs from the result of the node’s search", "une entrée du journal des accès n’est pas ce que la recherche du nœud a indiqué";
} }

/// The content of the box below an answer.
pub(super) struct Proof {
    pub(super) title: &'static str,
    pub(super) sentence: &'static str,
    pub(super) is_whole: bool,
    pub(super) facts: Vec<Fact>,
}

/// For the log as a whole.
pub(super) async fn of_log(visit: &Visit) -> Result<Vec<Fact>, Problem> {
    let cosigned = cosigned_checkpoint(visit.node()).await.map_err(|error| not_proven(visit.language, error))?;
    Ok(facts(visit.language, cosigned.checkpoint.size, &cosigned.attested))
}

/// For the rows on a page. The first and the last entry of each row are fetched with their proofs, and must match the row. The times of the
/// row are taken from them.
pub(super) async fn of_rows(visit: &Visit, question: &Question, rows: &mut [(Touch, Seen)]) -> Result<Proof, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let mut leaves: Vec<u64> = rows.iter().flat_map(|(_, seen)| [seen.first_leaf, seen.last_leaf]).collect();
    leaves.sort_unstable();
    leaves.dedup();
    if leaves.is_empty() {
        let cosigned = cosigned_checkpoint(visit.node()).await.map_err(|error| not_proven(visit.language, error))?;
        let (title, sentence, is_whole) = match cosigned.is_confirmed {
            true => (words.cosigned, words.cosigned_sentence, true),
            false => (words.alone, words.alone_sentence, false),
        };
        return Ok(Proof {
            title,
            sentence,
            is_whole,
            facts: facts(language, cosigned.checkpoint.size, &cosigned.attested),
        });
    }
    let proven = prove(visit.node(), leaves).await.map_err(|error| not_proven(language, error))?;
    for (touch, seen) in rows {
        for (leaf, at) in [(seen.first_leaf, &mut seen.first), (seen.last_leaf, &mut seen.last)] {
            // INVARIANT: a row is only called proved if the proved entry says the same.
            let access = proven.accesses.iter().find(|access| access.leaf == leaf);
            let access = access.filter(|access| question.rows(access).contains(touch));
            *at = access.ok_or_else(|| Problem::NotProved(words.other.to_owned()))?.record.at;
        }
    }
    let (title, sentence, is_whole) = match proven.attested.is_witnessed() {
        true => (words.proven, words.proven_sentence, true),
        false => (words.alone, words.alone_sentence, false),
    };
    Ok(Proof { title, sentence, is_whole, facts: facts(language, proven.size, &proven.attested) })
}

fn facts(language: Language, size: u64, attested: &Attested) -> Vec<Fact> {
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
