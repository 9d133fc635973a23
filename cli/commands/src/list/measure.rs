//! `comity measure`: this member's own national sanctions on entries, which no ballot decides.

mod dropped;
pub(crate) mod lines;
mod many;

use clap::{ArgGroup, Subcommand};
use comity_client::answer;
use comity_core::list::{Command, EntryId, Measure, MeasureId};
use comity_core::subjects::subject::Slug;
use comity_core::values::edtf::PartialDate;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use serde::Serialize;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::typed;
use crate::list::entry;

/// The verbs of `comity measure`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum MeasureCommand {
    /// Attach one of this member's measures to an entry, or to many; another person must approve
    ///
    /// Each state decides on its own measures, so there is no ballot. The measure is published with the entry.
    ///
    /// Up to 1000 entries get the same act and date with one approval. To take each entry's date and reference from this member's
    /// official list, use `comity gaps draft`.
    #[command(
        after_long_help = "Examples:\n  comity measure attach CW-2026-0001 --id DGT-2026-0014 --programme 'Chemical weapons' \\\n      --legal-act 'Arrete du 3 fevrier 2026' --imposes asset_freeze,travel_ban --from 2026-02-03\n  comity measure attach CW-2026-0001 --id DE-44 --programme CHEM --legal-act 'BAnz AT 05.02.2026' \\\n      --imposes asset_freeze --from 2026-02-05 --reference CHEM.44 --until 2027-02-05\n  comity measure attach -f entries.txt --id D-14 --programme CHEM --legal-act 'Decree 2026-14' \\\n      --imposes asset_freeze --from 2026-02-03"
    )]
    Attach {
        /// The entries, such as CW-2026-0001
        #[arg(required_unless_present = "file")]
        entry: Vec<EntryId>,
        /// A file with one entry on each line; - reads stdin
        #[arg(short, long, value_name = "FILE")]
        file: Option<String>,
        /// An id for the measure, which this member has never used before; with several entries or a file, each gets ID-ENTRY
        #[arg(long, value_name = "ID")]
        id: MeasureId,
        /// The sanctions programme, as this member calls it
        #[arg(long, value_name = "TEXT")]
        programme: String,
        /// The legal act
        #[arg(long, value_name = "TEXT")]
        legal_act: String,
        /// Its reference on this member's own list; only for one entry
        #[arg(long, value_name = "TEXT")]
        reference: Option<String>,
        /// What it imposes, such as asset_freeze,travel_ban
        ///
        /// aircraft_movement_restriction, arms_embargo, asset_freeze, broadcasting_ban, closure_of_representative_offices,
        /// correspondent_banking_restriction, crew_servicing_of_ships_and_aircraft, debt_and_equity_restriction, deflag,
        /// director_disqualification, director_disqualification_sanction, export_restriction, financial_restriction, flight_ban,
        /// funds_ban, import_restriction, investment_ban, maritime_restriction, port_entry_ban,
        /// prevention_of_business_arrangements, prevention_of_chartering_of_ships, prevention_of_chartering_of_ships_and_aircraft,
        /// procurement_ban, prohibition_of_port_entry, removal_from_register, sectoral_restriction, services_ban,
        /// targeted_arms_embargo, technical_assistance_related_to_aircraft, trade_restriction, transaction_ban, transit_ban,
        /// travel_ban, trust_services_sanctions, visa_restriction.
        #[arg(long, value_name = "WHAT", value_delimiter = ',', required = true)]
        imposes: Vec<Slug>,
        /// In force from: 2026, 2026-02 or 2026-02-03
        #[arg(long, value_name = "DATE")]
        from: PartialDate,
        /// In force until this date, if it is already known
        #[arg(long, value_name = "DATE")]
        until: Option<PartialDate>,
    },
    /// End one of this member's measures, or up to 1000 with one approval; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity measure end CW-2026-0001 --id DGT-2026-0014 --ended 2026-11-24\n  comity measure end -f entries.txt --id D-14 --ended 2026-11-24\n  comity measure end --legal-act 'Decree 2026-14' --ended 2026-11-24\n  comity measure end --dropped"
    )]
    #[command(group(ArgGroup::new("which").required(true)))]
    End {
        /// The entries, such as CW-2026-0001; with --legal-act or --dropped and without any, all entries
        #[arg(required_unless_present_any = ["file", "legal_act", "dropped"])]
        entry: Vec<EntryId>,
        /// A file with one entry on each line; - reads stdin
        #[arg(short, long, value_name = "FILE")]
        file: Option<String>,
        /// The measure's id; with several entries or a file also ID-ENTRY, as `measure attach` made it
        #[arg(long, value_name = "ID", group = "which")]
        id: Option<MeasureId>,
        /// This member's measures under exactly this legal act
        #[arg(long, value_name = "TEXT", group = "which")]
        legal_act: Option<String>,
        /// All of this member's measures on these entries
        #[arg(long, group = "which")]
        all: bool,
        /// This member's measures on the subjects that its imported official list has dropped
        #[arg(long, group = "which")]
        dropped: bool,
        /// When it ended: 2026, 2026-11 or 2026-11-24 [with --dropped, default: the date of the list that dropped it]
        #[arg(long, value_name = "DATE", required_unless_present = "dropped")]
        ended: Option<PartialDate>,
    },
    /// List every member's measures on an entry
    List {
        /// The entry, such as CW-2026-0001
        entry: EntryId,
        /// Also list measures that have ended
        #[arg(long)]
        all: bool,
    },
}

pub(crate) async fn run(command: MeasureCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        MeasureCommand::Attach { entry, file, id, programme, legal_act, reference, imposes, from, until } => {
            let imposes = imposes.into_iter().map(typed::measure_kind).collect();
            let measure = validate_measure(Measure { id, programme, legal_act, reference, imposes, from, until })?;
            match (entry.as_slice(), file) {
                ([entry], None) => attach(session, entry, measure).await,
                (entries, file) => many::attach(session, entries, file.as_deref(), &measure).await,
            }
        }
        MeasureCommand::End { entry, file, id, legal_act, dropped, ended, .. } => {
            match (entry.as_slice(), file, id, ended) {
                ([entry], None, Some(id), Some(ended)) => end(session, entry, &id, ended).await,
                (entries, file, id, _) => {
                    many::end(session, entries, file.as_deref(), (id, legal_act, dropped), ended).await
                }
            }
        }
        MeasureCommand::List { entry, all } => list(session, &entry, all).await,
    }
}

fn call_context(entry: &EntryId) -> CallContext {
    CallContext::about(format!("entry {entry}"), format!("comity list show {entry}"))
}

fn validate_measure(measure: Measure) -> Result<Measure, Failure> {
    let mut violations = comity_core::Violations::default();
    measure.check_new("measure", &mut violations);
    if let Err(violations) = violations.into_result() {
        return Err(Failure::error("the measure is invalid; nothing was sent")
            .fields(&violations)
            .next("comity measure attach --help"));
    }
    Ok(measure)
}

async fn attach(session: &mut Session<'_>, entry: &EntryId, measure: Measure) -> Result<(), Failure> {
    let node = session.node().await?;
    let approval =
        answer::measure::attach(&node, entry, &measure).await.map_err(|error| call_context(entry).refused(error))?;
    let is_asked = |c: &Command| matches!(c, Command::AttachMeasure(attach) if attach.entry == *entry && attach.measure == measure);
    approve::report_pending(session, &node, approval, is_asked).await
}

async fn end(session: &mut Session<'_>, entry: &EntryId, id: &MeasureId, ended: PartialDate) -> Result<(), Failure> {
    let node = session.node().await?;
    let approval =
        answer::measure::end(&node, entry, id, ended).await.map_err(|error| call_context(entry).refused(error))?;
    let is_asked = |c: &Command| matches!(c, Command::EndMeasure(end) if end.entry == *entry && end.measure == *id && end.ended == ended);
    approve::report_pending(session, &node, approval, is_asked).await
}

async fn list(session: &mut Session<'_>, id: &EntryId, all: bool) -> Result<(), Failure> {
    let entry = entry(&session.node().await?, id).await?;
    let measures = entry.measures.into_iter().filter(|measure| all || !measure.status.is_over());
    let view = MeasuresView { entry: id.to_string(), measures: measures.collect() };
    session.output.show(&view, |style| {
        let rows = view.measures.iter().map(|m| {
            let or_dash = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
            vec![
                m.member.to_string(),
                m.id.to_string(),
                m.programme.clone(),
                lines::imposes(m, ","),
                m.status.to_string(),
                m.from.in_words(),
                or_dash(m.until.map(|until| until.in_words())),
                or_dash(m.ended.map(|ended| ended.in_words())),
                or_dash(m.reference.clone()),
                m.legal_act.clone(),
            ]
        });
        let headings =
            ["MEMBER", "MEASURE", "PROGRAMME", "IMPOSES", "STATUS", "FROM", "UNTIL", "ENDED", "REFERENCE", "LEGAL ACT"];
        table(style, &headings, rows.collect())
    })?;
    if !view.measures.iter().any(answer::Measure::is_in_force) {
        session.output.note(&format!("no measure is in force on {id}"));
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct MeasuresView {
    entry: String,
    measures: Vec<answer::Measure>,
}
