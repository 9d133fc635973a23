//! Sessions, and the links that open them.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::marking::HighestMarking;
use crate::secrets::Secrets;

/// How long a link for one use is valid.
const LINK: Duration = Duration::from_secs(60);
/// A session ends after this time without use.
pub(crate) const IDLE: Duration = Duration::from_secs(30 * 60);
/// A session ends after this time in any case: a working day.
const LONGEST: Duration = Duration::from_secs(12 * 3600);
/// How many sessions there can be. A new one replaces the one that was not used for the longest time.
const SESSIONS_MAX: usize = 16;

/// Links and sessions, only in memory. The caller passes the time.
pub(crate) struct SignIn {
    state: Mutex<State>,
}

struct State {
    link: Option<Link>,
    sessions: Vec<Session>,
}

struct Link {
    key: String,
    /// `None` for a link that works until the console ends.
    until: Option<Instant>,
}

/// A signed-in browser.
#[derive(Debug, Clone)]
pub(crate) struct Session {
    /// The value of its cookie.
    pub(crate) id: String,
    /// The context name of the person. `None` until a person of the demonstration is chosen.
    pub(crate) person: Option<String>,
    begun: Instant,
    used: Instant,
    /// The result of a form, for the next page.
    done: Option<(String, HighestMarking)>,
}

impl Session {
    fn is_over(&self, now: Instant) -> bool {
        now.duration_since(self.used) >= IDLE || now.duration_since(self.begun) >= LONGEST
    }
}

impl SignIn {
    pub(crate) fn new() -> Self {
        Self { state: Mutex::new(State { link: None, sessions: Vec::new() }) }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A key that opens one session within a minute. `None` while an earlier key is unused and valid.
    pub(crate) fn link_once(&self, secrets: &Secrets, now: Instant) -> Option<String> {
        let mut state = self.state();
        if state.link.as_ref().is_some_and(|link| link.until.is_none_or(|until| now < until)) {
            return None;
        }
        let key = secrets.fresh();
        state.link = Some(Link { key: key.clone(), until: Some(now + LINK) });
        Some(key)
    }

    /// A key that opens sessions until the console ends, for a demonstration.
    pub(crate) fn permanent_link(&self, secrets: &Secrets) -> String {
        let key = secrets.fresh();
        self.state().link = Some(Link { key: key.clone(), until: None });
        key
    }

    /// Opens a session for `person` with the key of a link. `None` if the key is wrong, used or too old.
    pub(crate) fn enter(&self, secrets: &Secrets, key: &str, person: Option<String>, now: Instant) -> Option<String> {
        let mut state = self.state();
        let link = state.link.take_if(|link| link.key == key || link.until.is_some_and(|until| now >= until))?;
        let is_good = link.key == key && link.until.is_none_or(|until| now < until);
        if link.until.is_none() {
            state.link = Some(link);
        }
        if !is_good {
            return None;
        }
        state.sessions.retain(|session| !session.is_over(now));
        if state.sessions.len() >= SESSIONS_MAX {
            let oldest = state.sessions.iter().enumerate().min_by_key(|(_, session)| session.used).map(|(at, _)| at);
            oldest.map(|at| state.sessions.swap_remove(at));
        }
        let id = secrets.fresh();
        state.sessions.push(Session { id: id.clone(), person, begun: now, used: now, done: None });
        Some(id)
    }

    /// The session of a cookie. This counts as a use.
    pub(crate) fn session(&self, id: &str, now: Instant) -> Option<Session> {
        let mut state = self.state();
        state.sessions.retain(|session| !session.is_over(now));
        let session = state.sessions.iter_mut().find(|session| session.id == id)?;
        session.used = now;
        Some(session.clone())
    }

    /// Changes the person of a session.
    pub(crate) fn act_as(&self, id: &str, person: &str) {
        self.change(id, |session| session.person = Some(person.to_owned()));
    }

    /// Sets the result that the session's next page shows.
    pub(crate) fn set_result(&self, id: &str, done: String, marking: HighestMarking) {
        self.change(id, |session| session.done = Some((done, marking)));
    }

    /// Returns this result once, with its marking.
    pub(crate) fn take_result(&self, id: &str) -> Option<(String, HighestMarking)> {
        let mut told = None;
        self.change(id, |session| told = session.done.take());
        told
    }

    fn change(&self, id: &str, change: impl FnOnce(&mut Session)) {
        if let Some(session) = self.state().sessions.iter_mut().find(|session| session.id == id) {
            change(session);
        }
    }

    /// Ends a session.
    pub(crate) fn leave(&self, id: &str) {
        self.state().sessions.retain(|session| session.id != id);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_works_once_and_within_a_minute() {
        let (secrets, sign_in, now) = (Secrets::new().unwrap(), SignIn::new(), Instant::now());
        let key = sign_in.link_once(&secrets, now).unwrap();
        assert!(sign_in.link_once(&secrets, now).is_none(), "there is one already");
        assert!(sign_in.enter(&secrets, "another", None, now).is_none());
        let session = sign_in.enter(&secrets, &key, Some("me".into()), now).unwrap();
        assert!(sign_in.enter(&secrets, &key, None, now).is_none(), "it was used");
        assert_eq!(sign_in.session(&session, now).unwrap().person.as_deref(), Some("me"));

        let late = sign_in.link_once(&secrets, now).unwrap();
        assert!(sign_in.enter(&secrets, &late, None, now + LINK).is_none(), "it is too old");
        assert!(sign_in.link_once(&secrets, now + LINK).is_some());
    }

    #[test]
    fn a_session_ends_by_idleness_by_age_and_by_signing_out() {
        let (secrets, sign_in, begin) = (Secrets::new().unwrap(), SignIn::new(), Instant::now());
        let key = sign_in.permanent_link(&secrets);
        let enter = || sign_in.enter(&secrets, &key, None, begin).unwrap();
        let (idle, busy, left) = (enter(), enter(), enter());
        sign_in.leave(&left);
        assert!(sign_in.session(&left, begin).is_none());
        let mut now = begin;
        while now < begin + LONGEST {
            assert!(sign_in.session(&busy, now).is_some());
            now += IDLE / 2;
        }
        assert!(sign_in.session(&busy, now).is_none(), "a day is over");
        assert!(sign_in.session(&idle, now).is_none());
    }

    #[test]
    fn sessions_are_limited_and_a_result_is_shown_once() {
        let (secrets, sign_in, now) = (Secrets::new().unwrap(), SignIn::new(), Instant::now());
        let key = sign_in.permanent_link(&secrets);
        let ids: Vec<String> = (0..=SESSIONS_MAX).map(|_| sign_in.enter(&secrets, &key, None, now).unwrap()).collect();
        assert_eq!(ids.iter().filter(|id| sign_in.session(id, now).is_some()).count(), SESSIONS_MAX);
        let last = ids.last().unwrap();
        sign_in.set_result(last, "done".into(), HighestMarking::default());
        assert_eq!(sign_in.take_result(last).unwrap().0, "done");
        assert!(sign_in.take_result(last).is_none());
    }
}
