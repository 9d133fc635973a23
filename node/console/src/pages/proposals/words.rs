//! The texts that several pages about proposals share.

use crate::texts::texts;

texts! { pub(super) struct Words {
    title: "Proposals", "Propositions";
    new: "Write a new proposal", "Rédiger une nouvelle proposition";
    gaps: "See what official lists have and the agreed list lacks", "Voir ce que les listes officielles ont et qui manque à la liste commune";
    official: "Begin with somebody on an official list", "Commencer par quelqu’un qui figure sur une liste officielle";
    entry: "Entry", "Inscription";
    answer: "Answer {}, who asks about the proposal on {}", "Répondre à cet État, qui pose une question : {}. Proposition concernant {}";
    search: "Find a proposal", "Trouver une proposition";
    search_hint: "A part of its title is enough.", "Une partie du titre suffit.";
    all: "Your ministry’s proposals, and those that partners show you, newest first", "Les propositions de votre ministère et celles que des partenaires vous montrent, les plus récentes en premier";
    what: "Proposal", "Proposition";
    state: "State", "État";
    shared: "Shown to", "Montrée à";
    nobody: "nobody else", "personne d’autre";
    changed: "Changed", "Modifiée";
    no_title: "A proposal that you may only know to exist", "Une proposition dont vous ne pouvez connaître que l’existence";
    finish: "Finish this draft, show it to partners or lay it before all states: {}", "Terminer ce projet, le montrer à des partenaires ou le soumettre à tous les États : {}";
    draft: "draft", "projet";
    is_shared: "shown to partners", "montrée à des partenaires";
    tabled: "before all states", "soumise à tous les États";
    withdrawn: "taken back", "retirée";
    received: "of {}", "de {}";
    recalled: "called back", "rappelée";
} }
