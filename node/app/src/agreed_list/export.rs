//! Exports the agreed list as a verifiable file. It is written in pieces, and is never in memory as a whole.

mod contents;
mod evidence;

use std::time::Duration;

use comity_consensus::cosigning::cosign::{Agreed, Heads};
use comity_core::list::export::{ExportedPublication, ExportedText, ListExport, escape_into};
use comity_core::list::{DecidedBy, Publication, SEGMENT_COMMANDS};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::values::canonical;
use futures::Stream;
use futures::stream::try_unfold;
use tokio::sync::OwnedSemaphorePermit;

use self::contents::{Annulments, Contents};
use self::evidence::{missing, segments_missing, text, unreadable};
use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

/// How much of a state is written at one time.
const STEP_STATE_BYTES: usize = 256 * 1024;
/// How long an invitation waits until the latest decision is agreed.
const AGREEMENT_TIMEOUT: Duration = Duration::from_secs(10);

/// Which commands an export has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Commands {
    None,
    Agreed,
    /// Those after the agreed position, too.
    All,
}

/// What is written next.
#[derive(Debug, Clone, Copy)]
enum Part {
    Head,
    Publication(u64),
    Annulment(usize),
    Commands,
    /// The contents of the state, from this byte on.
    State(usize),
    Envelopes(u64),
    LaterEnvelopes(u64),
    Done,
}

/// A running export at a fixed checkpoint.
struct Writer {
    list: AgreedList,
    contents: Contents,
    commands: Commands,
    state: Option<State>,
    _permit: OwnedSemaphorePermit,
}

/// The cosigned state of an export.
struct State {
    note: SignedCheckpoint,
    /// If it replaces the commands before it.
    contents: Option<Vec<u8>>,
}

impl AgreedList {
    /// The list for a new node, with all decisions so far, because one of them admits that node. It has commands that
    /// are not agreed only if the members do not agree on them in time. With `from_state`, a cosigned state replaces the
    /// commands before it.
    ///
    /// # Errors
    /// Too few nodes have cosigned an annulment, old commands are missing, or too many exports are running. A read error ends the
    /// stream.
    pub async fn export_invitation(
        &self,
        from_state: bool,
    ) -> Result<impl Stream<Item = Result<Vec<u8>, AppError>> + Send + use<>, AppError> {
        self.ensure_holds_list()?;
        let commands = if self.wait_until_agreed().await { Commands::Agreed } else { Commands::All };
        let at_genesis = self.consensus.read(|list| Heads::at(list, 0));
        self.export(self.export_contents(at_genesis).await?, commands, from_state).await
    }

    /// Whether all decisions so far were agreed within [`AGREEMENT_TIMEOUT`].
    #[boxed]
    async fn wait_until_agreed(&self) -> bool {
        let agreed_on = async {
            // Without a quorum, use this node's own state.
            let _ = self.read_barrier().await;
            let decided = self.consensus.read(|list| list.commands().size());
            let mut agreed = self.cosigner.agreed();
            let has_all = |agreed: &Option<Agreed>| {
                agreed.as_ref().is_some_and(|agreed| agreed.heads.commands.checkpoint.size >= decided)
            };
            let _ = agreed.wait_for(has_all).await;
        };
        tokio::time::timeout(AGREEMENT_TIMEOUT, agreed_on).await.is_ok()
    }

    /// The agreed list as a file, in pieces. `include_commands` adds the whole command log, for members.
    ///
    /// # Errors
    /// Nothing is agreed yet, too few nodes have cosigned an annulment, old commands are missing, or too many exports are running. A read
    /// error ends the stream.
    pub async fn export_list(
        &self,
        include_commands: bool,
    ) -> Result<impl Stream<Item = Result<Vec<u8>, AppError>> + Send + use<>, AppError> {
        let commands = if include_commands { Commands::Agreed } else { Commands::None };
        self.export(self.export_contents(None).await?, commands, false).await
    }

    async fn export(
        &self,
        contents: Contents,
        commands: Commands,
        from_state: bool,
    ) -> Result<impl Stream<Item = Result<Vec<u8>, AppError>> + Send + use<>, AppError> {
        let _permit = self.readers.export()?;
        let state = self.cosigned_state(contents.agreed.commands.checkpoint.size, from_state).await;
        let writer = Writer { list: self.clone(), contents, commands, state, _permit };
        if commands != Commands::None && writer.first_command() == 0 && self.consensus.history().missing > 0 {
            return Err(segments_missing());
        }
        Ok(try_unfold((writer, Part::Head), |(writer, part)| async move {
            let Some((bytes, next)) = writer.write(part).await? else { return Ok(None) };
            Ok(Some((bytes, (writer, next))))
        }))
    }

    /// The cosigned state, if it is not after the `agreed` commands.
    #[boxed]
    async fn cosigned_state(&self, agreed: u64, with_contents: bool) -> Option<State> {
        let note = self.cosigner.cosigned_state().filter(|note| note.checkpoint.size <= agreed)?;
        let contents = if with_contents { self.consensus.state_bytes(note.checkpoint.size).await } else { None };
        Some(State { note, contents })
    }
}

impl Writer {
    /// The leaf of the first envelope.
    fn first_command(&self) -> u64 {
        self.state.as_ref().filter(|state| state.contents.is_some()).map_or(0, |state| state.note.checkpoint.size)
    }

    async fn write(&self, part: Part) -> Result<Option<(Vec<u8>, Part)>, AppError> {
        let publications = self.contents.agreed.public.checkpoint.size;
        let commands = self.contents.agreed.commands.checkpoint.size;
        Ok(Some(match part {
            Part::Head => (self.head(), Part::Publication(0)),
            Part::Publication(leaf) if leaf < publications => {
                (separated(leaf > 0, &self.publication(leaf).await?), Part::Publication(leaf + 1))
            }
            Part::Publication(_) => match &self.contents.annulments {
                None => (b"]".to_vec(), Part::Commands),
                Some(Annulments { checkpoint, leaf_hashes, .. }) => {
                    let (checkpoint, hashes) =
                        (json(&text(&checkpoint.clone().in_order().to_bytes())), json(leaf_hashes));
                    let start = format!(
                        "],\"annulments\":{{\"checkpoint\":{checkpoint},\"leaf_hashes\":{hashes},\"publications\":["
                    );
                    (start.into_bytes(), Part::Annulment(0))
                }
            },
            Part::Annulment(number) => match self.contents.annulments.as_ref().and_then(|all| all.leaves.get(number)) {
                Some(leaf) => (
                    separated(number > 0, &self.list.publication_without_text(*leaf).await?),
                    Part::Annulment(number + 1),
                ),
                None => (b"]}".to_vec(), Part::Commands),
            },
            Part::Commands if self.commands == Commands::None => (b"}".to_vec(), Part::Done),
            Part::Commands => self.commands_head(),
            Part::State(first) => self.state_contents(first),
            Part::Envelopes(first) if first < commands => {
                let (bytes, next) = self.envelopes(first, commands, first > self.first_command()).await?;
                (bytes, Part::Envelopes(next))
            }
            Part::Envelopes(_) if self.commands == Commands::All && commands < self.contents.decided => {
                (b"],\"later\":[".to_vec(), Part::LaterEnvelopes(commands))
            }
            Part::LaterEnvelopes(first) if first < self.contents.decided => {
                let (bytes, next) = self.envelopes(first, self.contents.decided, first > commands).await?;
                (bytes, Part::LaterEnvelopes(next))
            }
            Part::Envelopes(_) | Part::LaterEnvelopes(_) => (b"]}}".to_vec(), Part::Done),
            Part::Done => return Ok(None),
        }))
    }

    /// Everything of the commands before the contents of the state or the first envelope.
    fn commands_head(&self) -> (Vec<u8>, Part) {
        let checkpoint = json(&text(&self.contents.agreed.commands.to_bytes()));
        let (rest, next) = match &self.state {
            None => ("\"envelopes\":[".to_owned(), Part::Envelopes(0)),
            Some(State { note, contents }) => {
                let start = format!("\"state\":{{\"checkpoint\":{}", json(&text(&note.to_bytes())));
                match contents {
                    None => (start + "},\"envelopes\":[", Part::Envelopes(0)),
                    Some(_) => (start + ",\"contents\":\"", Part::State(0)),
                }
            }
        };
        (format!(",\"commands\":{{\"checkpoint\":{checkpoint},{rest}").into_bytes(), next)
    }

    fn state_contents(&self, first: usize) -> (Vec<u8>, Part) {
        let rest = self.state.as_ref().and_then(|state| state.contents.as_ref()?.get(first..));
        let Some(part) = rest.and_then(|rest| rest.chunks(STEP_STATE_BYTES).next()) else {
            return (b"\"},\"envelopes\":[".to_vec(), Part::Envelopes(self.first_command()));
        };
        let mut bytes = Vec::new();
        escape_into(part, &mut bytes);
        (bytes, Part::State(first + part.len()))
    }

    /// Some envelopes from `first` on and before `end`, and the leaf after them.
    async fn envelopes(&self, first: u64, end: u64, comma: bool) -> Result<(Vec<u8>, u64), AppError> {
        // The rest of the segment, so that its archive is read once.
        let wanted = (end - first).min(SEGMENT_COMMANDS - first % SEGMENT_COMMANDS);
        let wanted = usize::try_from(wanted).unwrap_or(usize::MAX);
        let envelopes = self.list.consensus.envelopes(first, wanted).await.map_err(unreadable)?;
        if envelopes.is_empty() {
            return Err(missing("command", format!("log entry {first} is missing")).into());
        }
        let bytes = envelopes.iter().enumerate().flat_map(|(n, envelope)| separated(comma || n > 0, &text(envelope)));
        Ok((bytes.collect(), first + envelopes.len() as u64))
    }

    /// Everything before the first publication, in the order of [`ListExport`]'s fields.
    fn head(&self) -> Vec<u8> {
        let format = json(&ListExport::FORMAT);
        let federation = json(&self.list.members.genesis.federation());
        let checkpoint = json(&text(&self.contents.agreed.public.clone().in_order().to_bytes()));
        format!("{{\"format\":{format},\"federation\":{federation},\"checkpoint\":{checkpoint},\"publications\":[")
            .into_bytes()
    }

    /// INVARIANT: a text is left out only if the members erased it, so that a complete export can always be verified.
    async fn publication(&self, leaf: u64) -> Result<ExportedPublication, AppError> {
        let exported = self.list.publication_without_text(leaf).await?;
        let Publication { event, by, .. } =
            Publication::from_bytes(exported.leaf.as_bytes()).map_err(|e| missing("publication", e.to_string()))?;
        let is_erased =
            event.has_text_of_subject() && event.entry().is_some_and(|id| self.contents.annulled.contains(id));
        let (DecidedBy::Ballot(decided), false) = (by, is_erased) else { return Ok(exported) };
        if self.contents.erased.contains(&decided.public_part) {
            return Ok(exported);
        }
        let text = self.list.consensus.public_text(decided.public_part).await.map_err(InternalError::List)?;
        let text = text.ok_or_else(|| {
            AppError::NoQuorum(format!(
                "this node lacks the text of publication {leaf}: it is asking the other nodes for it, or the entry was annulled during \
                 the export. Try again"
            ))
        })?;
        Ok(ExportedPublication { text: Some(ExportedText::from(&text)), ..exported })
    }
}

fn json(value: &impl serde::Serialize) -> String {
    text(&canonical::to_vec(value))
}

fn separated(comma: bool, value: &impl serde::Serialize) -> Vec<u8> {
    let mut bytes = if comma { vec![b','] } else { Vec::new() };
    bytes.extend(canonical::to_vec(value));
    bytes
}
