//! Sessions, and the links that open them.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::layout::marking::HighestMarking;
use crate::server::moment::Moment;
use crate::server::secrets::Secrets;
use crate::tour::tour_stops::Arrival;

/// How long a link for one use is valid.
const LINK: Duration = Duration::from_secs(60);
/// A session ends after this time without use.
pub(crate) const IDLE: Duration = Duration::from_secs(30 * 60);
/// A session ends after this time in any case: a working day.
const LONGEST: Duration = Duration::from_secs(12 * 3600);

/// Links and sessions, only in memory. The caller passes the time.
pub(crate) struct SignIn {
    /// Beyond this, a new session replaces the one that was not used for the longest time.
    sessions_max: usize,
    state: Mutex<State>,
}

struct State {
    link: Option<Link>,
    sessions: Vec<Session>,
}

struct Link {
    key: String,
    /// `None` for a link that works until the console ends.
    made: Option<Moment>,
}

impl Link {
    fn has_expired(&self, now: Moment) -> bool {
        self.made.is_some_and(|made| now.since(made) >= LINK)
    }
}

/// A signed-in browser.
#[derive(Debug, Clone)]
pub(crate) struct Session {
    /// The value of its cookie.
    pub(crate) id: String,
    /// The context name of the person. `None` until a person of the demonstration is chosen.
    pub(crate) person: Option<String>,
    /// Where the visitor of a demonstration is in its tour.
    pub(crate) arrival: Option<Arc<Arrival>>,
    begun: Moment,
    used: Moment,
    /// The result of a form, for the next page.
    done: Option<(String, HighestMarking)>,
}

impl Session {
    /// The result of the last person's form may name what the next one must not see.
    fn become_person(&mut self, person: Option<String>) {
        self.person = person;
        self.done = None;
    }

    fn is_over(&self, now: Moment) -> bool {
        now.since(self.used) >= IDLE || now.since(self.begun) >= LONGEST
    }
}

impl State {
    fn resume(&mut self, id: &str, now: Moment) -> Option<Session> {
        self.sessions.retain(|session| !session.is_over(now));
        let session = self.sessions.iter_mut().find(|session| session.id == id)?;
        session.used = now;
        Some(session.clone())
    }
}

impl SignIn {
    pub(crate) fn new(sessions_max: usize) -> Self {
        Self { sessions_max, state: Mutex::new(State { link: None, sessions: Vec::new() }) }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A key that opens one session within a minute. `None` while an earlier key is unused and valid.
    pub(crate) fn link_once(&self, secrets: &Secrets, now: Moment) -> Option<String> {
        let mut state = self.state();
        if state.link.as_ref().is_some_and(|link| !link.has_expired(now)) {
            return None;
        }
        let key = secrets.fresh();
        state.link = Some(Link { key: key.clone(), made: Some(now) });
        Some(key)
    }

    /// A key that opens sessions until the console ends, for a demonstration.
    pub(crate) fn permanent_link(&self, secrets: &Secrets) -> String {
        let key = secrets.fresh();
        self.state().link = Some(Link { key: key.clone(), made: None });
        key
    }

    /// Opens a session for `person` with the key of a link. `None` if the key is wrong, used or too old.
    pub(crate) fn enter(&self, secrets: &Secrets, key: &str, person: Option<String>, now: Moment) -> Option<String> {
        let mut state = self.state();
        let link = state.link.take_if(|link| link.key == key || link.has_expired(now))?;
        let is_good = link.key == key && !link.has_expired(now);
        if link.made.is_none() {
            state.link = Some(link);
        }
        if !is_good {
            return None;
        }
        Some(self.begin(&mut state, secrets.fresh(), person, now).id)
    }

    /// The session of a person whose certificate the node has just accepted. It begins if there is none.
    pub(crate) fn of_certificate(&self, id: &str, person: &str, now: Moment) -> Session {
        let mut state = self.state();
        state.resume(id, now).unwrap_or_else(|| self.begin(&mut state, id.to_owned(), Some(person.to_owned()), now))
    }

    fn begin(&self, state: &mut State, id: String, person: Option<String>, now: Moment) -> Session {
        state.sessions.retain(|session| !session.is_over(now));
        if state.sessions.len() >= self.sessions_max {
            let oldest =
                state.sessions.iter().enumerate().max_by_key(|(_, session)| now.since(session.used)).map(|(at, _)| at);
            oldest.map(|at| state.sessions.swap_remove(at));
        }
        let session = Session { id, person, arrival: None, begun: now, used: now, done: None };
        state.sessions.push(session.clone());
        session
    }

    /// The session of a cookie. This counts as a use.
    pub(crate) fn session(&self, id: &str, now: Moment) -> Option<Session> {
        self.state().resume(id, now)
    }

    /// Changes the person of a session.
    pub(crate) fn act_as(&self, id: &str, person: &str) {
        self.change(id, |session| session.become_person(Some(person.to_owned())));
    }

    pub(crate) fn arrive(&self, id: &str, arrival: Arrival) {
        self.change(id, |session| {
            session.become_person(arrival.person.clone());
            session.arrival = Some(Arc::new(arrival));
        });
    }

    pub(crate) fn leave_tour(&self, id: &str) {
        self.change(id, |session| session.arrival = None);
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

    const SESSIONS_MAX: usize = 16;

    #[test]
    fn a_link_works_once_and_within_a_minute() {
        let (secrets, sign_in, now) = (Secrets::new().unwrap(), SignIn::new(SESSIONS_MAX), Moment::now());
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
        let (secrets, sign_in, begin) = (Secrets::new().unwrap(), SignIn::new(SESSIONS_MAX), Moment::now());
        let key = sign_in.permanent_link(&secrets);
        let enter = || sign_in.enter(&secrets, &key, None, begin).unwrap();
        let (idle, busy, left) = (enter(), enter(), enter());
        sign_in.leave(&left);
        assert!(sign_in.session(&left, begin).is_none());
        let mut now = begin;
        while now.since(begin) < LONGEST {
            assert!(sign_in.session(&busy, now).is_some());
            now = now + IDLE / 2;
        }
        assert!(sign_in.session(&busy, now).is_none(), "a day is over");
        assert!(sign_in.session(&idle, now).is_none());
    }

    #[test]
    fn sessions_are_limited_and_a_result_is_shown_once() {
        let (secrets, sign_in, now) = (Secrets::new().unwrap(), SignIn::new(SESSIONS_MAX), Moment::now());
        let key = sign_in.permanent_link(&secrets);
        let ids: Vec<String> = (0..=SESSIONS_MAX).map(|_| sign_in.enter(&secrets, &key, None, now).unwrap()).collect();
        assert_eq!(ids.iter().filter(|id| sign_in.session(id, now).is_some()).count(), SESSIONS_MAX);
        let last = ids.last().unwrap();
        sign_in.set_result(last, "done".into(), HighestMarking::default());
        assert_eq!(sign_in.take_result(last).unwrap().0, "done");
        assert!(sign_in.take_result(last).is_none());
    }
}
