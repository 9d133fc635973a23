//! Weighted Damerau-Levenshtein distance between phonetic keys. Edits that transliterations often make are cheap.

use std::sync::LazyLock;

use crate::sound::is_vowel;

/// Any letter added, left out or replaced. All other costs are relative to this one.
pub(crate) const TYPO: f32 = 6.0;
const SWAPPED: f32 = 4.5;
const CLOSE_VOWEL: f32 = 1.0;
const OTHER_VOWEL: f32 = 3.0;
const ADDED_VOWEL: f32 = 3.5;
/// An i beside another vowel: `Tatyana`, `Tatana`.
const ADDED_GLIDE: f32 = 2.0;
const CLOSE_CONSONANT: f32 = 3.0;

/// Longer sounds are not compared.
const MAX_PHONEMES: usize = 31;

/// The cost of replacing a letter, by the lowest five bits of both.
static REPLACED: LazyLock<[[f32; 32]; 32]> = LazyLock::new(|| {
    let cost = |a: u8, b: u8| {
        let is_among =
            |pairs: &str| pairs.split(' ').any(|pair| pair.as_bytes() == [a, b] || pair.as_bytes() == [b, a]);
        match (is_vowel(a), is_vowel(b)) {
            _ if a == b => 0.0,
            (true, true) if is_among("ou ei ae") => CLOSE_VOWEL,
            (true, true) => OTHER_VOWEL,
            _ if is_among("sz sx xj zj cx kg gh gj kh dz uv fv") => CLOSE_CONSONANT,
            _ => TYPO,
        }
    };
    std::array::from_fn(|a| std::array::from_fn(|b| cost(0x60 | a as u8, 0x60 | b as u8)))
});

fn insertion_cost(sound: &[u8], at: usize) -> f32 {
    let has_vowel = |at: usize| sound.get(at).copied().is_some_and(is_vowel);
    match sound.get(at) {
        Some(b'i') if has_vowel(at + 1) || has_vowel(at.wrapping_sub(1)) => ADDED_GLIDE,
        // At either end, a vowel often makes another name: `Ivanova`, `Karimi`.
        _ if has_vowel(at) && at > 0 && at + 1 < sound.len() => ADDED_VOWEL,
        _ => TYPO,
    }
}

/// `None` if it is more than `limit`.
#[allow(clippy::indexing_slicing, reason = "both lengths are checked first")]
pub(crate) fn between(a: &[u8], b: &[u8], limit: f32) -> Option<f32> {
    if a.len().max(b.len()) > MAX_PHONEMES || a.len().abs_diff(b.len()) > 3 {
        return None;
    }
    let least = |a: f32, b: f32| if a < b { a } else { b };
    let mut rows = [[0.0; MAX_PHONEMES + 1]; 4];
    let [mut older, mut last, mut row, added_to_b] = rows.each_mut();
    for j in 0..b.len() {
        added_to_b[j] = insertion_cost(b, j);
        last[j + 1] = last[j] + added_to_b[j];
    }
    for i in 0..a.len() {
        let (added_to_a, replaced) = (insertion_cost(a, i), &REPLACED[usize::from(a[i] & 31)]);
        row[0] = last[0] + added_to_a;
        let mut best = row[0];
        for j in 0..b.len() {
            let mut cost = least(last[j] + replaced[usize::from(b[j] & 31)], last[j + 1] + added_to_a);
            if i > 0 && j > 0 && a[i] == b[j - 1] && a[i - 1] == b[j] {
                cost = least(cost, older[j - 1] + SWAPPED);
            }
            row[j + 1] = least(cost, row[j] + added_to_b[j]);
            best = least(best, cost);
        }
        if best > limit {
            return None;
        }
        (older, last, row) = (last, row, older);
    }
    Some(last[b.len()]).filter(|cost| *cost <= limit)
}

/// The cost, if one letter is added, left out, replaced, or swapped with the next.
pub(crate) fn one_edit(a: &[u8], b: &[u8]) -> Option<f32> {
    let (long, short) = if a.len() >= b.len() { (a, b) } else { (b, a) };
    if long.len() > short.len() + 1 {
        return None;
    }
    let is_equal = |a: &[u8], b: &[u8]| a.iter().eq(b);
    let same = long.iter().zip(short).take_while(|(a, b)| a == b).count();
    match (long.split_at(same).1, short.split_at(same).1) {
        ([_, long @ ..], short) if is_equal(long, short) => Some(TYPO),
        ([_, long @ ..], [_, short @ ..]) if is_equal(long, short) => Some(TYPO),
        ([a, b, long @ ..], [c, d, short @ ..]) => (a == d && b == c && is_equal(long, short)).then_some(SWAPPED),
        _ => None,
    }
}
