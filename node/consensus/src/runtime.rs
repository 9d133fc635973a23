//! The async runtime on which openraft runs, with its random numbers and the work that runs on other threads.
//! It uses no other folder.

pub(crate) mod boxed;
pub(crate) mod off_thread;
pub(crate) mod packed_file;
pub(crate) mod random;
#[cfg(feature = "simulation")]
mod seeded;

#[cfg(not(feature = "simulation"))]
pub(crate) use openraft_rt_tokio::TokioRuntime as Runtime;

#[cfg(feature = "simulation")]
pub(crate) use self::seeded::SeededRuntime as Runtime;
