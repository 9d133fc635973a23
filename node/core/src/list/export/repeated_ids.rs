//! Finds a command id that is used twice, in bounded memory: sorted runs of ids are written to temporary files, and merged at the end.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::io::{self, BufReader, BufWriter, Read, Seek, Write};

use crate::list::CommandId;

/// How many ids are in memory: 24 MiB.
const RUN_MAX_IDS: usize = 1 << 20;

/// An empty file that nobody else uses, and that is deleted when it is dropped.
pub trait TemporaryFile: Read + Write + Seek {}

impl<T: Read + Write + Seek> TemporaryFile for T {}

/// Makes a temporary file. It is called once for each million commands under versions 1 and 2 of the rules.
pub type NewTemporaryFile<'a> = &'a dyn Fn() -> io::Result<Box<dyn TemporaryFile>>;

/// An id and the leaf of its command.
type Use = (CommandId, u64);

pub(super) struct RepeatedIds<'a> {
    new_file: NewTemporaryFile<'a>,
    run_max_ids: usize,
    newest: Vec<Use>,
    /// Each has `run_max_ids` uses, sorted.
    runs: Vec<Box<dyn TemporaryFile>>,
}

impl<'a> RepeatedIds<'a> {
    pub(super) fn new(new_file: NewTemporaryFile<'a>) -> Self {
        Self { new_file, run_max_ids: RUN_MAX_IDS, newest: Vec::new(), runs: Vec::new() }
    }

    pub(super) fn add(&mut self, id: CommandId, leaf: u64) -> io::Result<()> {
        if self.newest.len() == self.run_max_ids {
            self.newest.sort_unstable();
            let mut file = BufWriter::new((self.new_file)()?);
            for (id, leaf) in self.newest.drain(..) {
                file.write_all(&id.to_bytes())?;
                file.write_all(&leaf.to_be_bytes())?;
            }
            file.rewind()?;
            self.runs.push(file.into_inner().map_err(io::IntoInnerError::into_error)?);
        }
        self.newest.push((id, leaf));
        Ok(())
    }

    /// The first command whose id was used before.
    pub(super) fn first_repeated(mut self) -> io::Result<Option<Use>> {
        self.newest.sort_unstable();
        let mut runs: Vec<Box<dyn Iterator<Item = io::Result<Use>>>> = vec![Box::new(self.newest.into_iter().map(Ok))];
        for file in self.runs {
            let mut file = BufReader::new(file);
            runs.push(Box::new((0..self.run_max_ids).map(move |_| read_use(&mut file))));
        }
        let mut smallest = BinaryHeap::new();
        for (number, run) in runs.iter_mut().enumerate() {
            smallest.extend(run.next().transpose()?.map(|next| Reverse((next, number))));
        }
        let (mut previous, mut first) = (None, None::<Use>);
        while let Some(Reverse(((id, leaf), number))) = smallest.pop() {
            if previous.replace(id) == Some(id) && first.is_none_or(|(_, first)| leaf < first) {
                first = Some((id, leaf));
            }
            let next = runs.get_mut(number).and_then(Iterator::next).transpose()?;
            smallest.extend(next.map(|next| Reverse((next, number))));
        }
        Ok(first)
    }
}

fn read_use(file: &mut impl Read) -> io::Result<Use> {
    let (mut id, mut leaf) = ([0; 16], [0; 8]);
    file.read_exact(&mut id)?;
    file.read_exact(&mut leaf)?;
    Ok((CommandId::new(id), u64::from_be_bytes(leaf)))
}

/// For an export that is in memory anyway.
pub(crate) fn in_memory() -> io::Result<Box<dyn TemporaryFile>> {
    Ok(Box::new(io::Cursor::new(Vec::new())))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;
    use crate::testing::command_id;

    proptest! {
        #[test]
        fn the_first_repeated_id_is_found_in_any_run(serials in prop::collection::vec(0..400_u64, 0..40), run_max_ids in 1..9_usize) {
            let uses: Vec<Use> = serials.into_iter().map(command_id).zip(0..).collect();
            let mut ids = RepeatedIds { run_max_ids, ..RepeatedIds::new(&in_memory) };
            for (id, leaf) in &uses {
                ids.add(*id, *leaf).unwrap();
                prop_assert!(ids.newest.len() <= run_max_ids);
            }
            let mut seen = BTreeSet::new();
            prop_assert_eq!(ids.first_repeated().unwrap(), uses.into_iter().find(|(id, _)| !seen.insert(*id)));
        }
    }
}
