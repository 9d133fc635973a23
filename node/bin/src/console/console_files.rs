//! The files that `[console]` names.

use comity_console::{Emblem, read_emblem};
use comity_core::MemberId;
use comity_core::messages::warning::Warning;
use comity_identity::SharedTrust;
use comity_identity::browser::{
    CardFileError, CardFiles, CardListNumbers, CardTrust, PortCertificate, PortCertificateError,
};
use comity_identity::replaceable::Replaceable;
use comity_system::now;

use crate::config::{Config, Console};
use crate::console::console_port::refused_cards::RefusedCards;

/// Clones share the certificate and the cards, which can be reloaded.
#[derive(Debug, Clone)]
pub(crate) struct ConsoleFiles {
    pub(crate) settings: Console,
    pub(crate) certificate: Replaceable<PortCertificate>,
    pub(crate) emblem: Emblem,
    /// `None` if people have no smart cards.
    pub(crate) cards: Option<SharedCards>,
    pub(crate) refused_cards: RefusedCards,
}

/// A wrong file disables the cards, and nothing else.
pub(crate) type SharedCards = Replaceable<Result<CardTrust, CardFileError>>;

#[derive(Debug, thiserror::Error)]
pub enum ConsoleFileError {
    #[error("console.certificate: {0}")]
    Certificate(#[from] PortCertificateError),
    #[error("console.emblem: {0}")]
    Emblem(#[source] std::io::Error),
}

impl ConsoleFiles {
    /// `None` without `[console]`.
    pub(crate) fn load(config: &Config) -> Result<Option<Self>, ConsoleFileError> {
        let Some(settings) = config.console.clone() else { return Ok(None) };
        Ok(Some(Self {
            certificate: Replaceable::new(certificate(&settings)?),
            emblem: read_emblem(settings.emblem.as_deref()).map_err(ConsoleFileError::Emblem)?,
            cards: (!settings.card_roots.is_empty()).then(|| Replaceable::new(current_cards(&settings, config))),
            refused_cards: RefusedCards::default(),
            settings,
        }))
    }

    /// The warning if browsers refuse the certificate. The node serves all the same, because its partners need it.
    pub(crate) fn warning(&self, trust: &SharedTrust, member: MemberId) -> Option<Warning> {
        let fault = self.certificate.load().fault(trust, member, now())?;
        Some(Warning::ConsoleCertificateRefused { cause: fault.to_string() })
    }

    /// The warning if cards cannot sign in.
    pub(crate) fn card_warning(&self) -> Option<Warning> {
        match &*self.cards.as_ref()?.load() {
            Ok(cards) => cards.overdue_since(now()).map(|due| Warning::CardListOverdue { due }),
            Err(error) => Some(Warning::CardsDisabled { cause: error.to_string() }),
        }
    }

    /// Returns what was read. [`Self::card_warning`] reports a wrong file.
    pub(crate) fn reload_cards(&self, config: &Config) -> Result<Option<String>, CardFileError> {
        let Some(in_force) = &self.cards else { return Ok(None) };
        let numbers = CardListNumbers::in_folder(&config.data_dir);
        let new = cards(&self.settings, config.member);
        if let Ok(new) = &new {
            numbers.check(new)?;
        }
        // A revocation must not wait for the disk.
        in_force.replace(new);
        self.refused_cards.forget();
        if let Ok(new) = &*in_force.load() {
            numbers.remember(new)?;
        }
        Ok(Some("the files of the smart cards".to_owned()))
    }

    /// Returns what has changed.
    pub(crate) fn reload_certificate(
        &self,
        trust: &SharedTrust,
        member: MemberId,
    ) -> Result<Option<String>, PortCertificateError> {
        let new = certificate(&self.settings)?;
        if new.is_same_chain(&self.certificate.load()) {
            return Ok(None);
        }
        if let Some(fault) = new.fault(trust, member, now()) {
            return Err(PortCertificateError::Refused { path: self.settings.certificate.clone(), fault });
        }
        self.certificate.replace(new);
        Ok(Some(format!("the console at {}", self.summary())))
    }

    /// The address, and when its certificate expires.
    pub(crate) fn summary(&self) -> String {
        format!("{}, until {}", self.settings.address(), self.certificate.load().not_after())
    }
}

fn certificate(settings: &Console) -> Result<PortCertificate, PortCertificateError> {
    PortCertificate::load(&settings.certificate, &settings.key, &settings.dns_names())
}

fn current_cards(settings: &Console, config: &Config) -> Result<CardTrust, CardFileError> {
    let trust = cards(settings, config.member)?;
    CardListNumbers::in_folder(&config.data_dir).check(&trust)?;
    Ok(trust)
}

fn cards(settings: &Console, member: MemberId) -> Result<CardTrust, CardFileError> {
    let files = CardFiles {
        roots: &settings.card_roots,
        intermediates: &settings.card_intermediates,
        revocation_lists: &settings.card_revocation_lists,
    };
    files.load(member)
}
