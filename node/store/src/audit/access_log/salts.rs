//! Random salts for leaves. They are drawn many at a time, because each request for random bytes has a high fixed cost.

use std::cell::RefCell;

use comity_core::values::canonical::Hex32;

const LEAVES_AT_ONCE: usize = 64;

thread_local! {
    static UNUSED: RefCell<Vec<[[u8; 32]; 2]>> = const { RefCell::new(Vec::new()) };
}

/// The two salts of one leaf. `None` if the system gives no random bytes.
pub(super) fn next() -> Option<[Hex32; 2]> {
    UNUSED.with_borrow_mut(|unused| {
        if unused.is_empty() {
            let mut drawn = vec![[[0; 32]; 2]; LEAVES_AT_ONCE];
            getrandom::fill(drawn.as_flattened_mut().as_flattened_mut()).ok()?;
            *unused = drawn;
        }
        Some(unused.pop()?.map(Hex32))
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn no_salt_is_used_twice() {
        let salts: BTreeSet<_> = (0..3 * LEAVES_AT_ONCE).flat_map(|_| next().unwrap()).collect();
        assert_eq!(salts.len(), 6 * LEAVES_AT_ONCE);
    }
}
