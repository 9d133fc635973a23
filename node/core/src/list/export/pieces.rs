//! Reads an export piece by piece, so that neither its publications nor its commands are in memory together.

use std::io::BufRead;

use crate::list::export::format::{ExportedPublication, ExportedState, ListExport};
use crate::list::export::json_reader::{JsonReader, ReadError, invalid, required, unknown_field};
use crate::list::export::unproven::UnprovenExport;

/// The largest state. It grows with the decisions, not with time.
const STATE_MAX_BYTES: usize = u32::MAX as usize;

/// A part of an export that is checked while the file is read.
pub(super) enum Piece {
    Publication(ExportedPublication),
    State(ExportedState),
    /// A command up to the agreed position.
    Envelope(String),
    /// A command after it.
    Later(String),
}

/// The rest of an export.
pub(super) struct Checkpoints {
    /// Without publications and commands.
    pub(super) export: ListExport,
    /// The checkpoint of the command log. `None` in a public export.
    pub(super) commands: Option<String>,
}

/// Calls `piece` with each piece, in the order of the file.
pub(super) fn read(input: &mut dyn BufRead, piece: &mut dyn FnMut(Piece)) -> Result<Checkpoints, UnprovenExport> {
    let mut json = JsonReader::new(input);
    let (mut format, mut federation, mut checkpoint) = (None, None, None);
    let (mut publications, mut annulments, mut commands) = (None, None, None);
    json.object("document", |json, name| {
        match name {
            "format" => format = Some(json.value::<String>(name)?),
            "federation" => federation = Some(json.value(name)?),
            "checkpoint" => checkpoint = Some(json.value(name)?),
            "publications" => {
                publications = Some(json.array(name, |item| piece(Piece::Publication(item))).map(|()| Vec::new())?)
            }
            "annulments" | "commands" if json.is_null(name)? => {}
            "annulments" => annulments = Some(json.value(name)?),
            "commands" => commands = Some(read_commands(json, piece)?),
            _ => return Err(unknown_field("document", name)),
        }
        Ok(())
    })?;
    json.end()?;
    let export = ListExport {
        format: required(format, "document", "format")?,
        federation: required(federation, "document", "federation")?,
        checkpoint: required(checkpoint, "document", "checkpoint")?,
        publications: required(publications, "document", "publications")?,
        annulments,
        commands: None,
    };
    if export.format == ListExport::FORMAT {
        Ok(Checkpoints { export, commands })
    } else {
        Err(UnprovenExport::Format(export.format))
    }
}

/// Returns the checkpoint.
fn read_commands(json: &mut JsonReader<'_>, piece: &mut dyn FnMut(Piece)) -> Result<String, ReadError> {
    let (mut checkpoint, mut envelopes) = (None, None);
    json.object("commands", |json, name| {
        match name {
            "checkpoint" => checkpoint = Some(json.value("commands.checkpoint")?),
            "state" if envelopes.is_some() => return Err(invalid("commands.state", "expected before `envelopes`")),
            "state" => piece(Piece::State(json.value_within("commands.state", STATE_MAX_BYTES)?)),
            "envelopes" => {
                json.array("commands.envelopes", |item| piece(Piece::Envelope(item)))?;
                envelopes = Some(());
            }
            "later" if envelopes.is_none() => return Err(invalid("commands.later", "expected after `envelopes`")),
            "later" => json.array("commands.later", |item| piece(Piece::Later(item)))?,
            _ => return Err(unknown_field("commands", name)),
        }
        Ok(())
    })?;
    required(envelopes, "commands", "envelopes")?;
    required(checkpoint, "commands", "checkpoint")
}
