//! Shared values that compile faster.

use std::fmt;
use std::ops::Deref;
use std::sync::{Arc, Weak};

/// An [`Arc`] for a large type. The compiler must check whether an async function can move between threads. For that it checks every
/// field of every type in it, again for each function. With this type it checks only once, where the value is created. Without it,
/// `comity-api` took three times as long to compile.
pub struct KnownSync<T: ?Sized>(Arc<dyn Value<T>>);

/// A reference to a [`KnownSync`] value that does not keep it alive.
pub struct WeakKnownSync<T: ?Sized>(Weak<dyn Value<T>>);

trait Value<T: ?Sized>: Send + Sync {
    fn value(&self) -> &T;
}

impl<T: Send + Sync> Value<T> for T {
    fn value(&self) -> &T {
        self
    }
}

impl<T: Send + Sync + 'static> KnownSync<T> {
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }
}

impl<T: ?Sized> KnownSync<T> {
    pub fn downgrade(&self) -> WeakKnownSync<T> {
        WeakKnownSync(Arc::downgrade(&self.0))
    }
}

impl<T: ?Sized> WeakKnownSync<T> {
    /// `None` if the value was dropped.
    pub fn upgrade(&self) -> Option<KnownSync<T>> {
        self.0.upgrade().map(KnownSync)
    }
}

impl<T: ?Sized> Deref for KnownSync<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).value()
    }
}

impl<T: ?Sized> Clone for KnownSync<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T: ?Sized + fmt::Debug> fmt::Debug for KnownSync<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clones_share_a_value_until_the_last_is_gone() {
        let first = KnownSync::new(std::sync::Mutex::new(1));
        let (second, weak) = (first.clone(), first.downgrade());
        *second.lock().unwrap() = 2;
        assert_eq!(*first.lock().unwrap(), 2);
        drop(first);
        assert_eq!(*weak.upgrade().unwrap().lock().unwrap(), 2);
        drop(second);
        assert!(weak.upgrade().is_none());
    }
}
