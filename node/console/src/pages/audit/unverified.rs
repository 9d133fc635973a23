//! Why an answer about the access log is not shown, in words.

use comity_client::accesses::{InvalidAccess, NotRead};
use comity_client::bundle::BundleFault;
use comity_client::heads::{UnverifiedHeads, WrongSignatures};
use comity_client::log_trust::NotProven;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::messages::problem::Problem;

texts! { struct Words {
    truncated: "the answer is incomplete", "la réponse est incomplète";
    invalid_entry: "entry {} of the access log is invalid", "l’entrée {} du journal des accès n’est pas valide";
    order: "entry {} of the access log came twice or out of order", "l’entrée {} du journal des accès est arrivée en double ou dans le désordre";
    invalid_proof: "the proof of the entries is invalid", "la preuve des entrées n’est pas valide";
    other_federation: "the proof is from another coalition", "la preuve vient d’une autre coalition";
    other_entries: "the proof does not cover the entries requested", "la preuve porte sur d’autres entrées que celles demandées";
    invalid_checkpoint: "the checkpoint of the access log cannot be read", "le point de contrôle du journal des accès est illisible";
    signature: "the checkpoint of the access log has an invalid signature", "le point de contrôle du journal des accès porte une signature non valide";
    other_key: "the checkpoint of the access log is not signed with the node’s current key", "le point de contrôle du journal des accès n’est pas signé avec la clé actuelle du nœud";
    too_few: "too few other states have countersigned the checkpoint of the access log", "trop peu d’autres États ont \
        contresigné le point de contrôle du journal des accès";
    no_list: "the agreed list, which holds the states’ keys, could not be read", "la liste commune, qui contient les clés des États, n’a pas pu être lue";
    invalid_list: "the agreed list, which holds the states’ keys, is invalid", "la liste commune, qui contient les clés des États, n’est pas valide";
} }

pub(super) fn not_read(language: Language, error: NotRead) -> Problem {
    let words = Words::of(language);
    Problem::NotProved(match error {
        NotRead::Call(error) => return error.into(),
        NotRead::Truncated => words.truncated.to_owned(),
        NotRead::Invalid(InvalidAccess::Record { leaf, .. }) => fill(words.invalid_entry, &[&leaf.to_string()]),
        NotRead::Invalid(InvalidAccess::Order { leaf, .. }) => fill(words.order, &[&leaf.to_string()]),
    })
}

pub(super) fn not_proven(language: Language, error: NotProven) -> Problem {
    let words = Words::of(language);
    let why = match error {
        NotProven::Call(error) => return error.into(),
        NotProven::Unverified(BundleFault::Read { .. } | BundleFault::Invalid(_) | BundleFault::Damaged(_)) => {
            words.invalid_proof
        }
        NotProven::Unverified(BundleFault::OtherFederation { .. }) => words.other_federation,
        NotProven::Unverified(BundleFault::Unattested(_)) => words.signature,
        NotProven::Checkpoint(_) => words.invalid_checkpoint,
        NotProven::Heads(UnverifiedHeads::NoList(_)) => words.no_list,
        NotProven::Heads(UnverifiedHeads::List(_)) => words.invalid_list,
        NotProven::Heads(UnverifiedHeads::Signatures(signatures)) => match signatures {
            WrongSignatures::Unattested(_) => words.signature,
            WrongSignatures::NotPresentKey(_) => words.other_key,
            WrongSignatures::TooFewCosigners(_) => words.too_few,
        },
        NotProven::Others => words.other_entries,
    };
    Problem::NotProved(why.to_owned())
}

#[cfg(test)]
mod tests {
    use comity_client::CallError;

    use super::*;

    #[test]
    fn a_failed_proof_is_explained_in_french_and_a_failed_call_stays_one() {
        let order = not_read(Language::French, InvalidAccess::Order { leaf: 7, next: 9 }.into());
        assert!(matches!(&order, Problem::NotProved(why) if why.starts_with("l’entrée 7 du journal")), "{order:?}");
        let others = not_proven(Language::French, NotProven::Others);
        assert!(matches!(&others, Problem::NotProved(why) if why.starts_with("la preuve porte")), "{others:?}");
        let call = not_proven(Language::French, CallError::InvalidAnswer { field: "note" }.into());
        assert!(matches!(call, Problem::Call(_)), "{call:?}");
    }
}
