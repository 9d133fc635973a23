//! The texts that several pages about proposals share.

use crate::texts::texts;

texts! { pub(super) struct Words {
    title: "Proposals", "Propositions";
    new: "Write a new proposal", "Rédiger une nouvelle proposition";
    gaps: "See the gaps: what official lists have and the agreed list lacks", "Voir les lacunes : ce que les listes officielles ont et qui manque à la liste commune";
    official: "Begin with somebody on an official list", "Commencer par quelqu’un qui figure sur une liste officielle";
    entry: "Entry", "Inscription";
    answer: "Answer {}, who asks about the proposal on {}", "Répondre à cet État, qui pose une question : {}. Proposition concernant {}";
    search: "Find a proposal", "Trouver une proposition";
    search_hint: "A part of its title is enough.", "Une partie du titre suffit.";
    all: "Your ministry’s proposals, and those that partners share with you, newest first", "Les propositions de votre ministère et celles que des partenaires partagent avec vous, les plus récentes en premier";
    what: "Proposal", "Proposition";
    status: "Status", "Statut";
    shared: "Shared with", "Partagée avec";
    nobody: "nobody else", "personne d’autre";
    changed: "Changed", "Modifiée";
    no_title: "A proposal that you may only know to exist", "Une proposition dont vous ne pouvez connaître que l’existence";
    finish: "Finish this draft, share it with partners or table it: {}", "Terminer ce projet, le partager avec des partenaires ou le déposer : {}";
} }
