//! The procedure and the markings, on one short page.

use askama::Template;
use comity_core::messages::rpc::Rpc;
use comity_core::records::marking::Tier;

use crate::language::texts::texts;
use crate::layout::marking::{self, HighestMarking};
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Fact};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/help",
    call: Rpc::named("NodeService/GetNodeStatus"),
    in_navigation: None,
    show: |context| Box::pin(std::future::ready(show(context))),
    send: None,
}];

texts! { struct Words {
    title: "How it works", "Mode d’emploi";
    procedure: "From a draft to the list", "Du projet à la liste";
    draft: "A desk officer drafts a proposal. It stays on your ministry’s own server, its node.",
        "Un rédacteur rédige une proposition. Elle reste sur le serveur de votre ministère, son nœud.";
    share: "Your ministry may share it with partners of its choice, who can ask questions and give opinions.",
        "Votre ministère peut la partager avec les partenaires de son choix, qui peuvent poser des questions et \
        donner leur avis.";
    table: "Your ministry tables it, which puts it to a ballot. All states then get the part for publication: the \
        subject’s particulars and the statement of case, but neither your assessment nor your sources.",
        "Votre ministère la dépose, ce qui ouvre un scrutin. Tous les États reçoivent alors la partie à publier : \
        l’identité et l’exposé des motifs, mais ni votre évaluation ni vos sources.";
    list: "If the states adopt it, it becomes an entry on the agreed list, which is public.",
        "Si les États l’adoptent, elle devient une inscription sur la liste commune, qui est publique.";
    measures: "Each state records its own measures on the entry, such as an asset freeze.",
        "Chaque État y enregistre ses propres mesures, comme un gel des avoirs.";
    delist: "Only another ballot amends or delists the entry. An annulment also erases its text.",
        "Seul un nouveau scrutin modifie ou radie l’inscription. Une annulation en efface aussi le texte.";
    two_people: "Sharing, tabling, voting and measures need two people: one requests it, and a colleague approves.",
        "Le partage, le dépôt, le vote et les mesures exigent deux personnes : l’une demande, l’autre approuve.";
    deciding: "How the states decide", "Comment les États décident";
    rule: "Each ballot names its rule, and says under each answer what that answer would do.",
        "Chaque scrutin indique sa règle et, sous chaque réponse, l’effet qu’elle aurait.";
    vote: "Vote", "Vote";
    vote_text: "A set number of states must vote in favour. If all must, an abstention is a veto.",
        "Un nombre déterminé d’États doit voter pour. S’il les faut tous, l’abstention équivaut à un veto.";
    silence: "Silence procedure", "Approbation tacite";
    silence_text: "The motion is adopted unless a state objects in time. A state’s silence counts only if it has \
        acknowledged the ballot, and the motion lapses if too few states have.",
        "La proposition est adoptée si aucun État ne fait objection dans le délai. Le silence d’un État ne compte \
        que s’il a accusé réception, et la proposition est caduque si trop peu d’États l’ont fait.";
    hold: "Hold", "Mise en attente";
    hold_text: "It stops the silence period for a limited time, while a state examines the motion.",
        "Elle suspend ce délai pour un temps limité, pendant qu’un État examine la proposition.";
    reverse: "Reverse silence", "Approbation tacite inversée";
    reverse_text: "Some delistings, such as one that the entry’s own proposer tables, are adopted when their period \
        ends, unless all other states vote to keep the entry or cannot be reached.",
        "Certaines radiations, comme celle que dépose l’État à l’origine de l’inscription, sont adoptées à la fin du \
        délai, sauf si tous les autres États votent son maintien ou sont injoignables.";
    markings: "Markings", "Marquages";
    banner: "The line at the top and bottom of a page is the highest marking of anything on it.",
        "La ligne en haut et en bas d’une page donne le marquage le plus élevé de son contenu.";
    tiers: "Classification, from lowest to highest", "Classification, de la plus basse à la plus haute";
    orcon: "“Originator controlled”: no onward release without the consent of the state that wrote the record.",
        "« Sous contrôle de l’émetteur » : aucune transmission à un tiers sans l’accord de l’État d’origine.";
    releasable: "“Releasable to” Canada and Germany: they may get the record, but only once it is shared with them.",
        "« Communicable » au Canada et à l’Allemagne : ils peuvent recevoir le document, une fois partagé avec eux.";
    compartment: "Any other word", "Tout autre mot";
    compartment_text: "A compartment: only the people who are cleared for it may read the record.",
        "Un compartiment : seules les personnes habilitées pour celui-ci peuvent lire le document.";
    not_public: "The page has a name or a text that was tabled and is not published. Do not disclose it.",
        "La page contient un nom ou un texte déposé et non publié. Ne le divulguez pas.";
} }

#[derive(Template)]
#[template(path = "help.html")]
struct Help {
    words: &'static Words,
    steps: [&'static str; 6],
    rules: [Fact; 4],
    markings: [Fact; 5],
}

fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let tier = |tier: Tier| Cell { tier: Some(tier), ..Cell::from(language.term("tier", tier.as_str())) };
    let page = Help {
        words,
        steps: [words.draft, words.share, words.table, words.list, words.measures, words.delist],
        rules: [
            Fact::new(words.vote, words.vote_text),
            Fact::new(words.silence, words.silence_text),
            Fact::new(words.hold, words.hold_text),
            Fact::new(words.reverse, words.reverse_text),
        ],
        markings: [
            Fact { label: words.tiers.to_owned(), values: Tier::ALL.map(tier).into() },
            Fact::new("ORCON", words.orcon),
            Fact::new("REL TO CA, DE", words.releasable),
            Fact::new(marking::Words::of(language).not_public, words.not_public),
            Fact::new(words.compartment, words.compartment_text),
        ],
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}
