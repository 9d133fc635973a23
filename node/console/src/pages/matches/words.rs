//! The evidence on a pair of records, and a decision on it, in words.

use comity_client::answer::{CandidateSupport, MatchDecision};

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Tone};
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    intro: "Two records with similar names may be about the same person or entity. They count as two subjects until \
        a desk officer opens the pair and decides. A decision can be changed.",
        "Deux fiches aux noms proches peuvent viser la même personne ou entité. Elles restent distinctes tant qu’un \
        opérateur n’a pas ouvert la paire et tranché. Une décision peut être modifiée.";
    undecided: "Pairs to decide, the most likely first", "Paires à trancher, par probabilité décroissante";
    more: "Only the most likely pairs are shown. Others follow once these are decided.",
        "Seules les paires les plus probables sont affichées. D’autres suivront une fois celles-ci tranchées.";
    first: "Record", "Fiche";
    second: "Other record", "Autre fiche";
    evidence: "Evidence", "Indices";
    supported: "More than the name agrees", "Concordance au-delà du nom";
    name_only: "Only the name agrees", "Seul le nom concorde";
    against: "Something is against it", "Un élément s’y oppose";
    decisions: "Decisions", "Décisions";
    decision: "Decision", "Décision";
    same: "Same subject", "Même personne ou entité";
    different: "Different subjects", "Personnes ou entités distinctes";
    when: "Decided on", "Date de la décision";
} }

pub(super) fn support(language: Language, support: CandidateSupport) -> Cell {
    let words = Words::of(language);
    match support {
        CandidateSupport::Supported => Cell::tag(words.supported, Tone::Active),
        CandidateSupport::NameOnly => Cell::tag(words.name_only, Tone::Waiting),
        CandidateSupport::Against => Cell::tag(words.against, Tone::Alarm),
        CandidateSupport::Unknown => Cell::default(),
    }
}

/// What was decided and why, and when and by whom.
pub(super) fn decision_cells(context: &RequestContext, decision: &MatchDecision) -> [Cell; 2] {
    let words = Words::of(context.language);
    let (text, tone) = if decision.is_same { (words.same, Tone::Calm) } else { (words.different, Tone::Neutral) };
    let when = Cell::from(context.language.time(decision.time)).note(context.colleague(&decision.author.to_string()));
    [Cell::tag(text, tone).note(&decision.reason), when]
}
