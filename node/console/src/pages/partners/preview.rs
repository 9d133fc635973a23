//! Shows which records a partner would gain and lose, before approval is requested.

use askama::Template;
use comity_client::answer::{Policy, SimulatedChange, Simulation};

use super::blocked::BlockedAnswers;
use super::describe::{effective_time, record, sees};
use super::form;
use super::policy::{PartnerPolicy, ensure_officer};
use crate::approvals::act::party_names;
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, Fact, Item, Listing, Table};
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions;
use crate::server::request_context::RequestContext;
use crate::sharing::permission::Access;

texts! { pub(super) struct Words {
    title: "What would change for {}", "Ce qui changerait pour {}";
    now: "Current policy", "Politique actuelle";
    then: "New policy", "Nouvelle politique";
    gained: "Access that would be gained", "Accès qui seraient accordés";
    lost: "Access that would be lost or reduced", "Accès qui seraient retirés ou réduits";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    from: "Starting with", "À compter de";
    sees_now: "Under the current policy", "Avec la politique actuelle";
    sees_then: "Under the new policy", "Avec la nouvelle politique";
    parties: "Partners", "Partenaires";
    same: "Of the shared records that you are cleared for, none would be gained or lost at once. The new policy also applies to records that you share later.", "Aucun des documents partagés que votre habilitation couvre ne serait communiqué ni retiré immédiatement. La nouvelle politique s’applique aussi à ceux que vous partagerez par la suite.";
    hidden: "Records above your clearance are neither shown nor counted. The policy applies to them too.",
        "Les documents que votre habilitation ne couvre pas ne sont ni affichés ni comptés. La politique s’y applique \
        aussi.";
    more: "Further changes not listed here: {}.", "Autres changements non affichés ici : {}.";
    by_hand: "This replaces the whole of a policy that was written by hand. Its exceptions and prohibitions will no longer apply, including to records that you share later.", "Une politique rédigée à la main sera entièrement remplacée. Ses exceptions et ses interdictions cesseront de s’appliquer, y compris aux documents que vous partagerez par la suite.";
    replaced: "Text of the policy that would be replaced", "Texte de la politique qui serait remplacée";
    sentence: "nothing changes until a second person in your ministry has approved this. Records that a partner then receives can be recalled, but may already have been read.", "rien ne change tant qu’une seconde personne de votre ministère n’a pas donné son approbation. Les documents qu’un partenaire reçoit ensuite peuvent être rappelés, mais il aura pu les lire.";
    send: "Request approval", "Demander l’approbation";
    back: "Change your choices", "Modifier vos choix";
    no_change: "This policy is already in force, so there is nothing to request.", "Cette politique est déjà en vigueur : il n’y a rien à demander.";
    changed: "A colleague made a change while this page was open. Check the preview again before you request approval.", "Un collègue a effectué une modification pendant que cette page était ouverte. Vérifiez de nouveau l’aperçu avant de demander l’approbation.";
} }

/// The field with the versions of the policies that were shown.
pub(super) const VERSION: &str = "version";

/// The preview for a partner or a group.
#[derive(Template)]
#[template(path = "partners/preview.html")]
pub(super) struct Preview {
    pub(super) words: &'static Words,
    /// The permissions now and afterwards.
    pub(super) both: Vec<Fact>,
    pub(super) both_id: String,
    pub(super) warnings: Vec<String>,
    /// The policy that would be replaced, if it was written by hand.
    pub(super) hand_written: Option<String>,
    pub(super) changes: Vec<Listing>,
    pub(super) more: String,
    pub(super) back: Cell,
    /// `None` if nothing would change.
    pub(super) ask: Option<CompleteForm>,
}

/// The form that requests approval of the choices in the address.
pub(super) fn request_form(context: &RequestContext, chosen: &Access, version: String) -> CompleteForm {
    let words = Words::of(context.language);
    let ask = CompleteForm::new(context.form(), Vec::new(), Confirm::new(context.language, words.sentence, words.send));
    form::fields(chosen).into_iter().chain([(VERSION, version)]).fold(ask, |ask, (name, value)| ask.hidden(name, value))
}

/// Fails unless the form was made for this version.
pub(super) fn ensure_unchanged(context: &RequestContext, version: &str) -> Result<(), Problem> {
    if context.typed(VERSION) == version {
        Ok(())
    } else {
        Err(Problem::field(VERSION, Words::of(context.language).changed))
    }
}

/// The tables of the losses and of the gains. An empty one is left out.
pub(super) fn listings(context: &RequestContext, changes: &[SimulatedChange]) -> Vec<Listing> {
    let language = context.language;
    let words = Words::of(language);
    let is_for_several = changes.iter().any(|change| !change.parties.is_empty());
    let mut columns = vec![words.record, words.marking, words.from, words.sees_now, words.sees_then];
    columns.extend(is_for_several.then_some(words.parties));
    let row = |change: &SimulatedChange| {
        let mut cells = vec![
            record(language, change.record),
            Cell::marking(&change.banner),
            effective_time(language, change.from),
            sees(language, change.record, change.before).into(),
            sees(language, change.record, change.after).into(),
        ];
        cells.extend(is_for_several.then(|| party_names(language, &change.parties).into()));
        cells
    };
    let listing = |(key, caption, is_gain): (&'static str, &'static str, bool)| {
        let rows = Vec::from_iter(changes.iter().filter(|it| (it.after > it.before) == is_gain).map(row));
        (!rows.is_empty()).then(|| context.named_listing(key, Table::new(language, caption, &columns, rows)))
    };
    [("lost", words.lost, false), ("gained", words.gained, true)].into_iter().filter_map(listing).collect()
}

/// The sentence on the changes that are not listed. Empty if there are none.
pub(super) fn further_changes(context: &RequestContext, unnamed: u64) -> String {
    if unnamed > 0 { fill(Words::of(context.language).more, &[&unnamed.to_string()]) } else { String::new() }
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let (language, words) = (context.language, Words::of(context.language));
    let current = PartnerPolicy::of(context).await?;
    let (party, then) = (current.party, form::chosen_access(context)?);
    let simulated = Simulation::get(context.node(), party, then.to_policy(Some(party))).await?;
    let blocked = BlockedAnswers::to(context, party).await?;
    let marking =
        HighestMarking::of(simulated.changes.iter().map(|change| change.banner.as_str())).and(&blocked.marking());
    let hand_written = current.hand_written();
    let mut warnings: Vec<String> = hand_written.iter().map(|_| words.by_hand.to_owned()).collect();
    // A change that is not listed may be that of a blocked message.
    warnings.extend(
        Some(blocked.remaining(language, &simulated.changes)).filter(|it| !it.is_empty() && simulated.unnamed == 0),
    );
    warnings.extend(cautions::in_full(language, &simulated.cautions));
    let page = Preview {
        words,
        both: vec![
            Fact::new(words.now, current.kind.in_words(language, Some(party))),
            Fact::new(words.then, then.in_words(language, Some(party))),
        ],
        both_id: context.field(VERSION, words.now).id,
        warnings,
        hand_written,
        changes: listings(context, &simulated.changes),
        more: further_changes(context, simulated.unnamed),
        back: Cell::link(words.back, form::address_of(&format!("{}/change", current.address()), &then)),
        ask: (current.kind.chosen() != Some(&then))
            .then(|| request_form(context, &then, current.version().to_string())),
    };
    let title = fill(words.title, &[&language.the(party.as_str())]);
    Ok(PageContent::new(title, marking, &page)?.breadcrumbs(current.breadcrumbs(language)))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let current = PartnerPolicy::of(context).await?;
    let text = form::chosen_access(context)?.to_policy(Some(current.party));
    ensure_unchanged(context, &current.version().to_string())?;
    let approval = Policy::apply(context.node(), current.party, text, Some(current.version())).await?;
    // There is no signed command for a policy.
    signatures::pending_result(context, current.address(), approval, |_| false).await
}
