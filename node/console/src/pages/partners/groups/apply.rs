//! One policy for all members of a group: the form, the preview and the request.

use comity_client::answer::{PoliciesPreview, PoliciesRequest, Policy};
use comity_core::MemberId;
use comity_core::members::party_group::{PartyGroup, PartyOrGroup};
use comity_core::sharing::policy_preview::PolicyPreview;

use super::group;
use crate::approvals::signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Fact, Table};
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions;
use crate::pages::partners::policy::{InForce, ensure_officer};
use crate::pages::partners::{form, preview};
use crate::server::request_context::RequestContext;
use crate::sharing::permission::Access;

texts! { struct Words {
    title: "Choose what the members of {} may see", "Définir la politique de partage du groupe {}";
    preview_title: "What would change for the members of {}", "Ce qui changerait pour les membres de {}";
    applies: "Your choices will replace the current policy for {}.", "Vos choix remplaceront la politique actuelle pour {}.";
    empty: "This group has no active partner, so no policy can be applied to it. Add a member of the coalition to the group first.", "Ce groupe ne compte aucun partenaire actif : aucune politique ne peut lui être appliquée. Ajoutez-y d’abord un membre de la coalition.";
    by_hand: "This replaces the whole of a hand-written policy for {}. Its exceptions and prohibitions will no longer apply, including to records that you share later.", "La politique rédigée à la main pour {} sera entièrement remplacée. Ses exceptions et ses interdictions cesseront de s’appliquer, y compris aux documents que vous partagerez par la suite.";
    caption: "Effect on each partner", "Effet pour chaque partenaire";
    partner: "Partner", "Partenaire";
    gained: "Records with more access", "Documents à accès élargi";
    lost: "Records with less access", "Documents à accès réduit";
} }

pub(in crate::pages::partners) async fn show_form(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let (language, words) = (context.language, Words::of(context.language));
    let group = group::of(context).await?.including_suspended();
    let in_force = Policy::in_force_with_texts(context.node()).await?;
    let policy = group::policy(&group, &in_force);
    let kind = InForce::of(policy);
    let mut page = form::offer(context, kind.chosen());
    page.hand_written = policy.filter(|_| kind.chosen().is_none()).map(|policy| policy.text.clone());
    page.advice = match group.parties.as_slice() {
        [] => words.empty.to_owned(),
        parties => fill(words.applies, &[&names(language, parties)]),
    };
    let page =
        PageContent::new(fill(words.title, &[&context.language.group(&group.name)]), HighestMarking::default(), &page)?;
    Ok(page.breadcrumbs(group::breadcrumbs(language, Some(&group.name))))
}

pub(in crate::pages::partners) async fn send_form(context: &RequestContext) -> Result<Done, Problem> {
    let group = with_partners(context).await?;
    Ok(Done::go_on(form::address_of(
        &format!("{}/preview", group::address(&group.name)),
        &form::chosen_access(context)?,
    )))
}

pub(in crate::pages::partners) async fn show_preview(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let (language, words, shared) =
        (context.language, Words::of(context.language), preview::Words::of(context.language));
    let (group, then) = (with_partners(context).await?, form::chosen_access(context)?);
    let in_force = Policy::in_force_with_texts(context.node()).await?;
    let request = request(&group, &then);
    let PoliciesPreview { previews, cautions, changes, unnamed } = request.preview(context.node()).await?;
    let current = |party: MemberId| InForce::of(in_force.iter().find(|policy| policy.party == party));
    let rows = previews.iter().map(|PolicyPreview { party, gained, lost, .. }| {
        let name = Cell::link(language.member(party.as_str()), format!("/partners/{party}"));
        vec![
            name,
            current(*party).in_words(language, Some(*party)).into(),
            gained.to_string().into(),
            lost.to_string().into(),
        ]
    });
    let table =
        Table::new(language, words.caption, &[words.partner, shared.now, words.gained, words.lost], rows.collect());
    let by_hand: Vec<MemberId> =
        group.parties.iter().copied().filter(|party| current(*party).chosen().is_none()).collect();
    let by_hand = (!by_hand.is_empty()).then(|| fill(words.by_hand, &[&names(language, &by_hand)]));
    let is_in_force = previews.iter().all(|preview| preview.is_unchanged)
        && group::policy(&group, &in_force).is_some_and(|policy| policy.text == request.text);
    let page = preview::Preview {
        words: shared,
        both: vec![Fact::new(shared.then, then.in_words(language, None))],
        both_id: context.field(preview::VERSION, shared.now).id,
        warnings: by_hand.into_iter().chain(cautions::in_full(language, &cautions)).collect(),
        hand_written: None,
        changes: [context.listing(table)].into_iter().chain(preview::listings(context, &changes)).collect(),
        more: preview::further_changes(context, unnamed),
        back: Cell::link(shared.back, form::address_of(&format!("{}/change", group::address(&group.name)), &then)),
        ask: (!is_in_force).then(|| preview::request_form(context, &then, versions(&group, &in_force))),
    };
    let page = PageContent::new(
        fill(words.preview_title, &[&context.language.group(&group.name)]),
        HighestMarking::of(changes.iter().map(|change| change.banner.as_str())),
        &page,
    )?;
    Ok(page.breadcrumbs(group::breadcrumbs(language, Some(&group.name))))
}

pub(in crate::pages::partners) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (group, chosen) = (with_partners(context).await?, form::chosen_access(context)?);
    let in_force = Policy::in_force(context.node()).await?;
    preview::ensure_unchanged(context, &versions(&group, &in_force))?;
    let approval = request(&group, &chosen).send(context.node()).await?;
    // There is no signed command for a policy.
    signatures::pending_result(context, group::address(&group.name), approval, |_| false).await
}

/// The group in the address, if it has an active partner.
async fn with_partners(context: &RequestContext) -> Result<PartyGroup, Problem> {
    let group = Some(group::of(context).await?).filter(|group| !group.parties.is_empty());
    group.ok_or_else(|| Problem::field("records", Words::of(context.language).empty))
}

fn request(group: &PartyGroup, chosen: &Access) -> PoliciesRequest {
    PoliciesRequest { parties: vec![PartyOrGroup::Group(group.name.clone())], text: chosen.to_policy(None) }
}

/// The partners and the versions of their policies, so that a change of either is noticed.
fn versions(group: &PartyGroup, in_force: &[Policy]) -> String {
    let version = |party: &MemberId| in_force.iter().find(|policy| policy.party == *party).map_or(0, |it| it.version);
    group.parties.iter().map(|party| format!("{party}-{}", version(party))).collect::<Vec<_>>().join(".")
}

fn names(language: Language, parties: &[MemberId]) -> String {
    language.the_states(parties.iter().map(MemberId::as_str))
}
