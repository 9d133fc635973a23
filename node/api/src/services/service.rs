//! The parts that all services share.

/// Declares a service that holds the node.
macro_rules! service {
    ($name:ident) => {
        #[derive(Debug)]
        pub(crate) struct $name {
            node: std::sync::Arc<comity_app::Node>,
        }

        impl $name {
            pub(crate) fn new(node: std::sync::Arc<comity_app::Node>) -> Self {
                Self { node }
            }
        }
    };
}
pub(crate) use service;
