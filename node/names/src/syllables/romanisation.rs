//! The syllables that each spelling may stand for.

use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use crate::letters::Letters;

/// Its number within its language.
pub(super) type Syllable = u16;

#[derive(Default)]
pub(super) struct Romanisation(FxHashMap<Letters, SmallVec<[Syllable; 8]>>);

impl Romanisation {
    pub(super) fn add(&mut self, spelling: &str, syllable: Syllable) {
        let syllables = self.0.entry(spelling.as_bytes().into()).or_default();
        if !syllables.contains(&syllable) {
            syllables.push(syllable);
        }
    }

    pub(super) fn syllables(&self, spelling: &[u8]) -> &[Syllable] {
        self.0.get(spelling).map_or(&[], SmallVec::as_slice)
    }
}
