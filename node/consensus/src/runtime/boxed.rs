//! Boxes the future of a public async function here, so that its code is compiled in this crate and not again in each that awaits it.

pub(crate) use async_recursion::async_recursion as boxed;
