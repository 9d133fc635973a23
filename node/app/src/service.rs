//! What all services have in common.

/// Declares a service: clones share its `Fields`.
macro_rules! app_service {
    ($(#[$about:meta])* $name:ident) => {
        $(#[$about])*
        #[derive(Clone)]
        pub struct $name(comity_core::KnownSync<Fields>);

        impl From<Fields> for $name {
            fn from(fields: Fields) -> Self {
                Self(comity_core::KnownSync::new(fields))
            }
        }

        impl std::ops::Deref for $name {
            type Target = Fields;

            fn deref(&self) -> &Fields {
                &self.0
            }
        }
    };
}
pub(crate) use app_service;
