//! `comity approve`: the second person's decision on a requested action.

mod batch_decision;
mod batch_page;
mod batch_signing;
mod calls;
mod change;
pub(crate) mod dossier;
mod item_page;
mod list;
mod outcome;
mod seen_versions;
mod shown_items;
mod staff;
mod status;
mod strike;
pub(crate) mod summary;
mod take_back;
pub(crate) mod warnings;

use clap::Subcommand;
use comity_client::Node;
use comity_client::answer::{Approval, ApprovalFilter, ApprovalState, Background, DelistingRequest};
use comity_client::signing::{self, ToSign};
use comity_core::approvals::approval::ApprovalId;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::Command;
use comity_core::messages::reason::Reason;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_identity::SigningKeyFile;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, clean};

use self::batch_page::Pages;
pub(crate) use self::batch_signing::{deferred_set, deferred_set_with_texts};
use self::calls::{about, get, key_file, not_approved};
pub(crate) use self::change::{note_returning, show_amendment};
use self::list::{Filter, StatusFilter, WAITING_MAX};
use crate::approvals::background::{self, WithBackground};
use crate::connection::client_errors::Explained as _;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::typed;
use crate::list::tabled_page;
use crate::records::links;

/// The verbs of `comity approve`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum ApproveCommand {
    /// List the actions that wait for approval, sorted by deadline; with --all, newest first
    List {
        /// Also list those that were decided
        #[arg(long)]
        all: bool,
        /// Only those with this text in their description or id, or about a subject with this name
        #[arg(long, value_name = "TEXT")]
        name: Option<String>,
        /// Only those with this status
        #[arg(long, alias = "stands", value_enum, value_name = "STATUS")]
        status: Option<StatusFilter>,
        /// Show at most this many
        #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=100_000), value_name = "N")]
        limit: u32,
    },
    /// Show everything that an approver needs in order to decide
    ///
    /// More than 20 records come in pages. A decided approval shows the texts that were decided.
    /// A batch begins with a summary. Its texts follow in pages, first those that need attention.
    #[command(
        after_long_help = "Examples:\n  comity approve show A-7K3M9QXT\n  comity approve show A-7K3M9QXT --page 2"
    )]
    Show {
        /// The approval, such as A-7K3M9QXT
        #[arg(value_parser = typed::approval)]
        id: String,
        #[command(flatten)]
        pages: Pages,
    },
    /// Approve an action and carry it out
    ///
    /// At a terminal it shows the request, and asks. Otherwise a request with a warning is refused until `approve show`
    /// has shown it to you. The author cannot approve their own action, in any role. If the member requires personal
    /// signatures, the command to sign is shown, and then signed with the context's signing key. A batch ends with exit
    /// code 1 if an item that was not excluded could not be done.
    #[command(
        after_long_help = "Examples:\n  comity approve show A-7K3M9QXT\n  comity approve yes A-7K3M9QXT\n  comity approve yes A-7K3M9QXT --strike 3,17"
    )]
    Yes {
        /// The approval, such as A-7K3M9QXT
        #[arg(value_parser = typed::approval)]
        id: String,
        /// For a batch: exclude these items, named by their numbers or ids
        #[arg(long, value_name = "ITEM", value_delimiter = ',')]
        strike: Vec<String>,
        /// Do not show the request and ask, as if there were no terminal
        #[arg(long)]
        yes: bool,
    },
    /// Add the author's own signature, if the member requires personal signatures
    ///
    /// This is not needed if the author's context had a signing key when they requested the action.
    #[command(after_long_help = "Examples:\n  comity approve sign A-7K3M9QXT")]
    Sign {
        /// The approval, such as A-7K3M9QXT
        #[arg(value_parser = typed::approval)]
        id: String,
        /// Do not ask before signing
        #[arg(long)]
        yes: bool,
    },
    /// Refuse an action
    No {
        /// The approval, such as A-7K3M9QXT
        #[arg(value_parser = typed::approval)]
        id: String,
        /// The reason, which the author sees; it is kept with the request
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Withdraw an action that you requested, so that nobody can approve it
    #[command(after_long_help = "Examples:\n  comity approve withdraw A-7K3M9QXT")]
    Withdraw {
        /// The approval, such as A-7K3M9QXT
        #[arg(value_parser = typed::approval)]
        id: String,
    },
}

pub(crate) async fn run(command: ApproveCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        ApproveCommand::List { all, name, status, limit } => {
            list::run(session, &Filter { all, name, status }, limit as usize).await
        }
        ApproveCommand::Show { id, pages } => {
            let node = session.node_for_approval().await?;
            let id = full_id(&node, id).await?;
            read_and_show(session, &node, &id, pages).await
        }
        ApproveCommand::Yes { id, strike, yes } => approve(session, id, &strike, yes).await,
        ApproveCommand::Sign { id, yes } => sign(session, id, yes).await,
        ApproveCommand::No { id, reason } => {
            let node = session.node().await?;
            let id = full_id(&node, id).await?;
            let refused = Approval::refuse(&node, &id, &reason).await.map_err(|error| about(&id).refused(error))?;
            report_decided(session, refused)
        }
        ApproveCommand::Withdraw { id } => withdraw(session, id).await,
    }
}

async fn read_and_show(session: &mut Session<'_>, node: &Node, id: &ApprovalId, pages: Pages) -> Result<(), Failure> {
    let refused = |error| about(id).refused(error);
    let number = pages.number(session.output.format());
    let approval = match number {
        Some(number) => Approval::get_page(node, id, number).await,
        None => Approval::get_whole(node, id).await,
    };
    let approval = approval.map_err(refused)?.with_review_reasons(node).await.map_err(refused)?;
    if approval.set.is_some() {
        let node = session.node_for_long().await?;
        return batch_page::show(session, &node, &approval, pages).await;
    }
    let approval = approval.with_omissions(node).await.map_err(refused)?;
    let request = DelistingRequest::refused_by(node, &approval).await.map_err(refused)?;
    show(session, node, approval, number.unwrap_or(1), request.as_ref()).await
}

/// Completes a prefix of an approval's id, such as `7k3m`. Without a match the text is taken as the whole id.
async fn full_id(node: &Node, typed: String) -> Result<ApprovalId, Failure> {
    const DIGITS_MIN: usize = 4;
    let prefix = typed.to_uppercase();
    let prefix = prefix.strip_prefix("A-").unwrap_or(&prefix);
    let is_prefix = prefix.len() >= DIGITS_MIN && prefix.bytes().all(|byte| byte.is_ascii_alphanumeric());
    if typed::approval_id(&typed).is_some() || !is_prefix {
        return whole_id(&typed);
    }
    let asked = CallContext::about(format!("approval {typed}"), "comity approve list --all");
    let (approvals, _) =
        Approval::list_without_names(node, &ApprovalFilter { decided: true, about: None }, WAITING_MAX)
            .await
            .map_err(|s| asked.refused(s))?;
    let ids = approvals.into_iter().map(|approval| approval.id);
    let mut found: Vec<ApprovalId> =
        ids.filter(|id| id.as_str().strip_prefix("A-").is_some_and(|digits| digits.starts_with(prefix))).collect();
    match (found.pop(), found.as_slice()) {
        (None, _) => whole_id(&typed),
        (Some(only), []) => Ok(only),
        (Some(last), others) => {
            let named = others.iter().take(4).chain([&last]).map(ApprovalId::as_str).collect::<Vec<_>>().join(", ");
            Err(Failure::usage(format!("{typed} is the beginning of {named}: type more of it")))
        }
    }
}

fn whole_id(typed: &str) -> Result<ApprovalId, Failure> {
    typed.parse::<ApprovalId>().map_err(|error| {
        let failure = Failure::error(format!("approval {typed}: the id is invalid")).because(Reason::FieldInvalid);
        failure.field("id", error.to_string()).next("comity approve list --all")
    })
}

async fn withdraw(session: &mut Session<'_>, id: String) -> Result<(), Failure> {
    let node = session.node().await?;
    let id = full_id(&node, id).await?;
    let view = Approval::withdraw(&node, &id).await.map_err(|error| about(&id).refused(error))?;
    seen_versions::forget(session, &id);
    let late_effect = view.late_effect.map(|_| format!("\n{}", clean(&outcome::in_words(&view)))).unwrap_or_default();
    session.output.show(&view, |_| format!("{id}  withdrawn: {}{late_effect}", clean(&summary::of(&view))))
}

/// Reports that an action waits for approval, and shows the approver's command. If the member requires personal
/// signatures, signs the command after checking that it is the requested one.
pub(crate) async fn report_pending(
    session: &mut Session<'_>,
    node: &Node,
    approval: Approval,
    is_asked: impl Fn(&Command) -> bool,
) -> Result<(), Failure> {
    background::note(session, Background::of_approval(node, &approval).await);
    warnings::warn(session, &approval);
    let approval = match node.signing_key() {
        Some(key) if let Some(waiting) = approval.to_sign(node).explained()? => {
            if !is_asked(&waiting.command) {
                return Err(status::not_requested(&approval.id, &waiting.in_words()));
            }
            waiting.ensure_text().explained()?;
            let key = signing::load(key).explained()?;
            ask_to_sign(session, &waiting, &key, false)?;
            add_signature(node, &approval.id, &signing::sign(&waiting.command, &key)).await?
        }
        None if approval.needs_signature() => {
            status::note_unsigned(session, &approval.id);
            approval
        }
        _ => approval,
    };
    status::report_pending(session, &approval, &approval)
}

async fn show(
    session: &mut Session<'_>,
    node: &Node,
    mut view: Approval,
    number: u32,
    refused: Option<&(DelistingRequest, String)>,
) -> Result<(), Failure> {
    let to_sign = view.to_sign(node).explained()?;
    seen_versions::remember(session, &view);
    let is_pending = view.state == ApprovalState::Pending;
    let over = why_not_approvable(&view).filter(|_| is_pending);
    let must_wait = view.cautions.iter().any(|it| it.code.as_ref().is_some_and(CautionCode::will_pass));
    let taken_back = take_back::TitledTakeBack::of(node, &view).await?;
    let background = Background::of_approval(node, &view).await.map_err(|error| about(&view.id).refused(error))?;
    session.output.show(&WithBackground { decision: &view, background: background.as_ref() }, |style| {
        let mut page = Page::new(style);
        if view.cautions.iter().any(warnings::is_condition) {
            page.heading("The providers' conditions");
            let conditions: Vec<_> = view.cautions.iter().filter(|it| warnings::is_condition(it)).cloned().collect();
            warnings::paragraphs(&conditions).for_each(|paragraph| page.prose(&paragraph));
        }
        status::show(&mut page, &view);
        page.fields("marking", Some(&view.banner).filter(|banner| !banner.is_empty()));
        if let Some(over) = &over {
            page.heading(if must_wait { "Cannot be approved yet" } else { "Can no longer be approved" });
            page.prose(over);
        }
        status::show_review_reasons(&mut page, &view);
        if let Some((request, name)) = refused {
            page.heading("The request that it refuses");
            page.field("to delist", format!("{name} ({})", request.entry));
            page.field("received", format!("{}, by {}", request.received, request.member));
            page.field("answer due", request.due.to_string());
            page.fields("note", Some(&request.note).filter(|note| !note.is_empty()));
        }
        background::show(&mut page, background.as_ref());
        match (&view.details, &view.details_json) {
            (Some(details), _) => {
                if is_pending {
                    change::warn_if_incomplete(&mut page, details);
                } else {
                    change::note_erased_text(&mut page, details);
                }
                dossier::show(&mut page, details, &view.omissions);
                taken_back.iter().for_each(|records| records.show(&mut page));
                // A difference of two tables of people would call a removed entry "nothing".
                if let Some(effects) = details.staff_effects(node.row().ceiling) {
                    staff::show(&mut page, &effects);
                } else {
                    let rest = change::show(&mut page, details, is_pending);
                    page.heading("Details");
                    page.json(&rest);
                }
            }
            (None, Some(unknown)) => change::show_unknown(&mut page, unknown),
            (None, None) => {}
        }
        if let (Some(to_sign), Some(command)) = (&to_sign, &view.command) {
            page.heading("To be signed");
            page.json(command);
            if let Some(tabled) = &to_sign.tabled {
                page.heading("What its ballot decides, checked against the id");
                tabled_page::show(&mut page, tabled);
            }
        }
        page.finish()
    })?;
    crate::list::merger::show_entries(session, node, view.pending_motion()).await?;
    links::show_ends(session, node, &view).await?;
    // The page has said these.
    view.cautions.retain(|it| !warnings::is_condition(it) && !it.code.as_ref().is_some_and(CautionCode::prevents));
    warnings::warn(session, &view);
    if over.is_some() && must_wait {
        session.output.note(&format!("next:  once that is settled, comity approve show {}", view.id));
    } else if over.is_some() {
        session.output.note(&format!("next:  comity approve no {} --reason TEXT", view.id));
    } else if number < view.pages {
        let next = format!("comity approve show {} --page {}, or --all", view.id, number + 1);
        session.output.note(&format!("page {number} of {}\nnext:  {next}", view.pages));
    } else if let Some(next) = outcome::next_step(&view) {
        session.output.note(&format!("next:  {next}"));
    }
    Ok(())
}

/// The reason, if the action can no longer be approved.
fn why_not_approvable(approval: &Approval) -> Option<String> {
    let details = approval.details.as_ref()?;
    if let Some(state) = &details.ballot_closed {
        return Some(format!("Its ballot is closed: {state}."));
    }
    if let Some(choice) = details.voted_since {
        return Some(format!(
            "Another vote of this member came first: {choice}. A desk officer replaces it by voting with --correct."
        ));
    }
    if let Some(caution) = approval.cautions.iter().find(|it| it.code.as_ref().is_some_and(CautionCode::prevents)) {
        return Some(format!("As things stand, {}.", caution.english));
    }
    // The author must make a new request for the newer text.
    let seen = if details.action.correction().is_some() { "" } else { ", and you see its current version" };
    let why = format!(
        "What this is about was changed or withdrawn since it was requested{seen}: it must be requested again."
    );
    (!details.changed_since.is_empty()).then_some(why)
}

async fn approve(session: &mut Session<'_>, id: String, strike: &[String], yes: bool) -> Result<(), Failure> {
    let node = session.node_for_approval().await?;
    let id = full_id(&node, id).await?;
    let asks = session.output.can_ask() && !yes;
    if asks {
        session.output.is_before_question = true;
        let shown = Box::pin(read_and_show(session, &node, &id, Pages::FIRST)).await;
        session.output.is_before_question = false;
        shown?;
    }
    let approval = get(&node, &id).await?;
    // Whoever may not approve it learns that from the node, and need not read it first.
    if approval.state == ApprovalState::Pending && !approval.is_by(node.caller()) {
        seen_versions::ensure_shown(session, &approval).map_err(|failure| strike::repeat_in(failure, &id, strike))?;
        // Before a signature, the question is about the command that is signed.
        if asks && !approval.needs_signature() {
            let without = if strike.is_empty() { String::new() } else { format!(", without {}", strike.join(", ")) };
            session.confirm(
                &format!("this approves {id}: {}{without}", clean(&summary::of(&approval))),
                "yes",
                false,
            )?;
        }
    }
    warnings::warn(session, &approval);
    note_returning(session, &approval);
    if approval.set.is_some() {
        let node = session.node_for_long().await?;
        return batch_decision::approve(session, &node, &approval, strike, yes).await;
    }
    if !strike.is_empty() {
        let message = format!("approval {id} is not a batch, so there is nothing to exclude; nothing was approved");
        return Err(Failure::usage(message).next(format!("comity approve show {id}")));
    }
    let signature = approval
        .to_sign(&node)
        .explained()?
        .map(|waiting| confirm_and_sign(session, &node, &waiting, yes))
        .transpose()?;
    let approved = Approval::approve(&node, &id, &approval.etag, signature.as_ref()).await;
    report_decided(session, approved.map_err(|error| not_approved(&id, error))?)
}

async fn sign(session: &mut Session<'_>, id: String, yes: bool) -> Result<(), Failure> {
    let node = session.node_for_approval().await?;
    let id = &full_id(&node, id).await?;
    let approval = get(&node, id).await?;
    if approval.set.is_some() {
        let node = session.node_for_long().await?;
        return batch_signing::sign(session, &node, &approval, yes).await;
    }
    let waiting = approval.to_sign(&node).explained()?.ok_or_else(|| status::nothing_to_sign(id))?;
    let signature = confirm_and_sign(session, &node, &waiting, yes)?;
    let approval = add_signature(&node, id, &signature).await?;
    status::report_pending(session, &approval, &approval)
}

/// Shows the command, asks for confirmation on a terminal, and signs it.
fn confirm_and_sign(
    session: &mut Session<'_>,
    node: &Node,
    waiting: &ToSign,
    yes: bool,
) -> Result<EnvelopeSignature, Failure> {
    let path = key_file(node)?;
    waiting.ensure_text().explained()?;
    let key = signing::load(path).explained()?;
    ask_to_sign(session, waiting, &key, yes)?;
    Ok(signing::sign(&waiting.command, &key))
}

/// Shows the command as decoded from the bytes to sign, and asks for confirmation on a terminal.
fn ask_to_sign(session: &mut Session<'_>, waiting: &ToSign, key: &SigningKeyFile, yes: bool) -> Result<(), Failure> {
    let (words, id) = (waiting.in_words(), signing::key_id(key));
    if !session.output.can_ask() {
        session.output.note(&format!("signing with key {id}: {words}"));
        return Ok(());
    }
    if let Some(tabled) = &waiting.tabled {
        let mut page = Page::new(&session.output.style());
        tabled_page::show(&mut page, tabled);
        session.output.note(&page.finish());
    }
    session.confirm(&format!("your key {id} will sign: {words}"), "sign", yes)
}

async fn add_signature(node: &Node, id: &ApprovalId, signature: &EnvelopeSignature) -> Result<Approval, Failure> {
    Approval::sign(node, id, signature).await.map_err(|error| about(id).refused(error))
}

fn report_decided(session: &mut Session<'_>, view: Approval) -> Result<(), Failure> {
    seen_versions::forget(session, &view.id);
    let words = outcome::in_words(&view);
    session.output.show(&view, |_| {
        let outcome = if words.is_empty() { String::new() } else { format!("\n{}", clean(&words)) };
        format!("{}  {}: {}{outcome}", view.id, view.state, clean(&summary::of(&view)))
    })?;
    if view.state == ApprovalState::Failed {
        let message = format!("approval {}: approved, and not carried out: {words}", view.id);
        return Err(Failure::new(Exit::Error, message).next(format!("comity approve show {}", view.id)));
    }
    if let Some(next) = outcome::next_step(&view) {
        session.output.note(&format!("next:  {next}"));
    }
    Ok(())
}
