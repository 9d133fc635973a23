//! Paging of lists that are in memory, and of long lists that are read and filtered in steps.

use std::future::Future;

use comity_app::AppError;
use comity_core::FieldProblem;
use comity_core::values::canonical;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tonic::Status;

use crate::{convert, status};

/// The largest page size that a caller can ask for.
pub(crate) const PAGE_MAX: usize = 1_000;
/// The most items of a long list that one call scans.
const SCANNED_MAX: usize = 1_000;

/// An access record names only so many records, so no page has more.
pub(crate) fn clamp_page_size(page_size: i32) -> i32 {
    if page_size == 0 { PAGE_MAX as i32 } else { page_size }
}

/// The page after the item whose key is the token, and the next token. Size 0 returns all remaining items, as clients
/// without paging expect.
///
/// Keys are unique and ordered like the list, so a page starts correctly even if the item before it was removed.
pub(crate) fn page<T, K>(
    mut all: Vec<T>,
    (size, token): (i32, &str),
    key: impl Fn(&T) -> K,
) -> Result<(Vec<T>, String), Status>
where
    K: Ord + Serialize + DeserializeOwned,
{
    let size = match convert::limit("page_size", size, PAGE_MAX, PAGE_MAX)? {
        _ if size == 0 => all.len(),
        size => size,
    };
    if token.is_empty() && size >= all.len() {
        return Ok((all, String::new()));
    }
    all.sort_by_cached_key(&key);
    let first = match token {
        "" => 0,
        token => {
            let last: K = canonical::from_slice(token.as_bytes()).map_err(|_| unknown_token())?;
            all.partition_point(|item| key(item) <= last)
        }
    };
    let end = first.saturating_add(size);
    let last = if end < all.len() { end.checked_sub(1).and_then(|last| all.get(last)) } else { None };
    let next = last.map(|last| String::from_utf8_lossy(&canonical::to_vec(&key(last))).into_owned());
    Ok((all.into_iter().skip(first).take(size).collect(), next.unwrap_or_default()))
}

/// Up to `size` matching items of a long list, and the key after which the next page starts, or `None` at the end. A
/// call scans a limited number of items, so a page may be short or empty although more follow.
///
/// `read(after, count)` returns up to `count` items after a key.
pub(crate) async fn read_matching_page<T, K, Fut>(
    size: usize,
    mut after: Option<K>,
    read: impl Fn(Option<K>, usize) -> Fut,
    key: impl Fn(&T) -> K,
    is_wanted: impl Fn(&T) -> bool,
) -> Result<(Vec<T>, Option<K>), AppError>
where
    K: Clone,
    Fut: Future<Output = Result<Vec<T>, AppError>>,
{
    // One extra item shows whether there is another page.
    let at_once = size.saturating_add(1);
    let (mut page, mut looked_at) = (Vec::new(), 0);
    while looked_at < SCANNED_MAX {
        let found = read(after.clone(), at_once).await?;
        let is_last = found.len() < at_once;
        looked_at += found.len();
        for item in found {
            let is_wanted = is_wanted(&item);
            if is_wanted && page.len() >= size {
                return Ok((page, after));
            }
            after = Some(key(&item));
            page.extend(is_wanted.then_some(item));
        }
        if is_last {
            return Ok((page, None));
        }
    }
    Ok((page, after))
}

/// The number that the page before ended with, in its token or, from older callers, in a field of its own.
pub(crate) fn position(token: &str, older: u64) -> Result<u64, Status> {
    if token.is_empty() { Ok(older) } else { token.parse().map_err(|_| unknown_token()) }
}

pub(crate) fn unknown_token() -> Status {
    status::field(
        "page_token",
        FieldProblem::InvalidPageToken.explained("is not one that this list gave: begin without one"),
    )
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use super::*;

    fn numbers(size: i32, token: &str) -> (Vec<u8>, String) {
        page((1..=7).collect(), (size, token), |n| *n).unwrap()
    }

    #[test]
    fn each_item_is_on_one_page() {
        assert_eq!(numbers(0, ""), ((1..=7).collect(), String::new()));
        assert_eq!(numbers(3, ""), (vec![1, 2, 3], "3".into()));
        assert_eq!(numbers(3, "3"), (vec![4, 5, 6], "6".into()));
        assert_eq!(numbers(3, "6"), (vec![7], String::new()));
        assert_eq!(numbers(7, ""), ((1..=7).collect(), String::new()));
        // An item inserted before the token does not shift the page.
        let longer = page((0..=7).collect(), (3, "3"), |n| *n).unwrap();
        assert_eq!(longer, (vec![4, 5, 6], "6".into()));
    }

    #[test]
    fn removing_earlier_items_does_not_shift_a_page() {
        let left = |numbers: &[u8]| page(numbers.to_vec(), (3, "3"), |n| *n).unwrap();
        assert_eq!(left(&[1, 2, 4, 5, 6, 7]), (vec![4, 5, 6], "6".into()));
        assert_eq!(left(&[4, 5, 6, 7]), (vec![4, 5, 6], "6".into()));
        assert_eq!(left(&[1, 6, 7]), (vec![6, 7], String::new()));
        assert_eq!(left(&[1]), (vec![], String::new()));
    }

    #[test]
    fn invalid_paging_fields_are_refused() {
        assert!(page(vec![1_u8], (-1, ""), |n| *n).is_err());
        assert!(page(vec![1_u8], (0, "CW-2026-0001"), |n| *n).is_err());
    }

    /// Pages of the even numbers up to `last`, and how many numbers each call looked at.
    async fn even(last: usize, size: usize, is_wanted: fn(&usize) -> bool) -> (Vec<usize>, Vec<usize>) {
        let (mut all, mut looked_at, mut after) = (Vec::new(), Vec::new(), None);
        loop {
            let seen = std::cell::Cell::new(0);
            let read = |after: Option<usize>, count: usize| {
                let from = after.map_or(1, |after| after + 1);
                let found: Vec<usize> = (from..=last).take(count).collect();
                seen.set(seen.get() + found.len());
                ready(Ok(found))
            };
            let (page, next) = read_matching_page(size, after, read, |n| *n, is_wanted).await.unwrap();
            assert!(page.len() <= size);
            all.extend(page);
            looked_at.push(seen.get());
            after = next;
            if after.is_none() {
                return (all, looked_at);
            }
        }
    }

    #[tokio::test]
    async fn each_call_looks_at_a_bounded_part_of_the_list() {
        let (all, _) = even(10, 5, |n| n % 2 == 0).await;
        assert_eq!(all, [2, 4, 6, 8, 10]);
        let (all, looked_at) = even(5_000, 50, |n| *n > 4_990).await;
        assert_eq!(all, (4_991..=5_000).collect::<Vec<_>>());
        assert!(looked_at.iter().all(|count| *count <= SCANNED_MAX + 50), "{looked_at:?}");
        // A page that the last item fills is the last.
        let (all, looked_at) = even(50, 50, |_| true).await;
        assert_eq!((all.len(), looked_at.len()), (50, 1));
    }
}
