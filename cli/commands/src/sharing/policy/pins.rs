//! `comity policy pins`: the keys that the node admits under each name and role.

use clap::Args;
use comity_client::answer::PinnedKeys;
use comity_core::Role;
use comity_core::members::pins::Pins;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, table};

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;
use crate::records;
use crate::records::draft_file;
use crate::records::draft_file::VersionedDocument;

const EXAMPLE: &str = "\
# With `enforced: true`, the node admits only these keys. Yours and your approver's must be among them.
enforced: true
# By name and role: the fingerprints that `comity pki request` printed for their holders.
keys:
  desk-7:
    operator: [4be1c07a93d25f684be1c07a93d25f684be1c07a93d25f684be1c07a93d25f68]
# These names can only import official lists, also with `enforced: false`.
imports_only: [import-job]
# These can only read, or read and write drafts.
read_only: [mirror]
drafts_only: [case-system]";

#[derive(Debug, Clone, Args)]
#[group(multiple = false)]
pub(crate) struct PinsOptions {
    /// Request the document in this file, YAML or JSON, in place of the whole one in force; `-` reads stdin
    #[arg(long, value_name = "FILE")]
    apply: Option<String>,
    /// Print an example document to start from
    #[arg(long)]
    example: bool,
    /// Print the document in force and its version, to edit and give to --apply
    #[arg(long)]
    document: bool,
    /// As an auditor, confirm a change that was made on the node's machine. This ends the warning PINS_UNCONFIRMED
    #[arg(long)]
    confirm: bool,
}

pub(super) async fn run(options: PinsOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if options.example {
        return session.output.line(EXAMPLE);
    }
    let asked = CallContext::about("pinned keys", "comity policy pins --document");
    if let Some(file) = options.apply {
        let VersionedDocument::<Pins, u64> { version, document: pins } =
            draft_file::read_as(&file).map_err(|e| Failure::error(e).next("comity policy pins --example"))?;
        let node = session.node().await?;
        let approval = PinnedKeys::apply(&node, &pins, version).await.map_err(|error| asked.refused(error))?;
        for role in [Role::Operator, Role::Auditor, Role::Admin] {
            if pins.enforced && pins.pins().all(|(_, pinned, _)| pinned != role) {
                session.output.note(&format!("warning: no key is pinned for the role {role}, so nobody will have it"));
            }
        }
        return approve::report_pending(session, &node, approval, |_| false).await;
    }
    let node = session.node().await?;
    let mut found = PinnedKeys::get(&node).await.map_err(|error| asked.refused(error))?;
    if options.document {
        return records::print_draft(
            session,
            &VersionedDocument { version: Some(found.version), document: found.pins },
        );
    }
    if options.confirm && found.unconfirmed_time.take().is_some() {
        PinnedKeys::confirm(&node, found.version).await.map_err(|error| asked.refused(error))?;
        session.output.note("confirmed: the change that was made on the node's machine");
    } else if options.confirm {
        session.output.note("nothing waits for confirmation");
    }
    show(session, &found)
}

fn show(session: &mut Session<'_>, found: &PinnedKeys) -> Result<(), Failure> {
    session.output.show(found, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("Pinned keys, version {}", found.version));
        let pinning =
            if found.pins.enforced { "on: only these keys" } else { "off: any certificate of your authority" };
        page.field("pinning", pinning);
        page.fields("applied", found.apply_time.map(|at| time_argument::local(Some(at))));
        page.fields("author", found.author.iter().map(crate::connection::wire::person));
        page.fields("approver", found.approver.iter().map(ToString::to_string));
        page.fields("imports only", &found.pins.imports_only);
        page.fields("read only", &found.pins.read_only);
        page.fields("drafts only", &found.pins.drafts_only);
        let unconfirmed = |at| format!("a change on the node's machine, {}", time_argument::local(Some(at)));
        page.fields("UNCONFIRMED", found.unconfirmed_time.map(unconfirmed));
        let rows = found.pins.pins().map(|(name, role, key)| vec![name.to_owned(), role.to_string(), key.to_string()]);
        let (mut text, rows) = (page.finish(), Vec::from_iter(rows));
        if !rows.is_empty() {
            text.push('\n');
            text.push_str(&table(style, &["PERSON", "ROLE", "FINGERPRINT"], rows));
        }
        text
    })
}
