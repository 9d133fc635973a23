//! Reads lists that a node returns in pages.

use std::future::Future;

use crate::refusal::CallError;

/// The most items that one call asks for.
const PAGE_MAX: usize = 200;
/// The most empty pages in a row. A node sends them while it searches a long list.
const EMPTY_PAGES_MAX: usize = 10_000;

/// Reads pages until there are `limit` items. Also returns whether there are more.
///
/// `page` gets the number of items and the page token. It returns the items and the next token.
///
/// # Errors
/// The errors of `page`.
pub async fn collect<T, F, Fut>(limit: usize, mut page: F) -> Result<(Vec<T>, bool), CallError>
where
    F: FnMut(i32, String) -> Fut,
    Fut: Future<Output = Result<(Vec<T>, String), CallError>>,
{
    let (mut items, mut token) = (Vec::new(), String::new());
    // Stops if a node never stops sending empty pages.
    for _ in 0..limit.saturating_add(EMPTY_PAGES_MAX) {
        let wanted = (limit.saturating_sub(items.len())).clamp(1, PAGE_MAX);
        let (found, next) = page(i32::try_from(wanted).unwrap_or(i32::MAX), token).await?;
        items.extend(found);
        if items.len() > limit {
            items.truncate(limit);
            return Ok((items, true));
        }
        if next.is_empty() {
            return Ok((items, false));
        }
        if items.len() >= limit {
            return Ok((items, true));
        }
        token = next;
    }
    Ok((items, true))
}

/// One page of `size` items, and the token of the next one. The token is empty at the end of the list.
///
/// A node that searches a long list looks only at a limited number of items in each call. It can return none although others follow. So
/// it is called until the page is full.
///
/// # Errors
/// The errors of `page`, which is as in [`collect`].
pub async fn full_page<T, F, Fut>(size: usize, token: &str, mut page: F) -> Result<(Vec<T>, String), CallError>
where
    F: FnMut(i32, String) -> Fut,
    Fut: Future<Output = Result<(Vec<T>, String), CallError>>,
{
    let (mut items, mut token) = (Vec::new(), token.to_owned());
    for _ in 0..EMPTY_PAGES_MAX {
        let wanted = size.saturating_sub(items.len()).clamp(1, PAGE_MAX);
        let (found, next) = page(i32::try_from(wanted).unwrap_or(i32::MAX), token).await?;
        items.extend(found);
        token = next;
        if token.is_empty() || items.len() >= size {
            break;
        }
    }
    Ok((items, token))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_page_is_filled_by_several_calls() {
        // Each call looks at three numbers, and every fifth number matches.
        let page = |size: i32, token: String| async move {
            let from: i32 = token.parse().unwrap_or(0);
            let to = (from + 3).min(20);
            let found: Vec<i32> = (from..to).filter(|n| n % 5 == 4).take(size.unsigned_abs() as usize).collect();
            Ok((found, if to < 20 { to.to_string() } else { String::new() }))
        };
        assert_eq!(full_page(2, "", page).await.unwrap(), (vec![4, 9], "12".to_owned()));
        assert_eq!(full_page(2, "12", page).await.unwrap(), (vec![14, 19], String::new()));
        assert_eq!(full_page(3, "15", page).await.unwrap(), (vec![19], String::new()));
    }

    #[tokio::test]
    async fn pages_are_collected_up_to_the_limit() {
        let page = |size: i32, token: String| async move {
            let from: i32 = token.parse().unwrap_or(0);
            let to = (from + size.min(3)).min(10);
            let next = if to < 10 { to.to_string() } else { String::new() };
            Ok(((from..to).collect::<Vec<_>>(), next))
        };
        assert_eq!(collect(100, page).await.unwrap(), ((0..10).collect(), false));
        assert_eq!(collect(10, page).await.unwrap(), ((0..10).collect(), false));
        assert_eq!(collect(4, page).await.unwrap(), ((0..4).collect(), true));
        let endless = |_: i32, _: String| async { Ok((Vec::<u8>::new(), "again".to_owned())) };
        assert_eq!(collect(4, endless).await.unwrap(), (vec![], true));
    }
}
