//! Parts of sentences that know how they begin.

use std::fmt;

use document::text::{capitalised, possessive};

/// Words that can begin a sentence, or follow others.
#[derive(Clone, PartialEq)]
pub struct Phrase {
    opening: Opening,
    rest: String,
}

#[derive(Clone, PartialEq)]
enum Opening {
    /// An ordinary word, which is part of the rest.
    Word,
    Name(String),
    /// A name in the possessive case.
    Owner(String),
}

impl Phrase {
    /// Returns a phrase that begins with an ordinary word.
    pub(crate) fn words(text: impl Into<String>) -> Self {
        Self { opening: Opening::Word, rest: text.into() }
    }

    /// Returns a phrase such as "A gave up".
    pub(crate) fn by(name: &str, rest: impl Into<String>) -> Self {
        Self { opening: Opening::Name(name.to_owned()), rest: rest.into() }
    }

    /// Returns a phrase such as "A's lease expired".
    pub(crate) fn of(owner: &str, rest: impl Into<String>) -> Self {
        Self { opening: Opening::Owner(owner.to_owned()), rest: rest.into() }
    }

    /// Appends a text as it is.
    pub(crate) fn then(mut self, more: &str) -> Self {
        self.rest.push_str(more);
        self
    }

    /// Appends another phrase after a separator.
    pub(crate) fn join(self, separator: &str, next: &Self) -> Self {
        self.then(separator).then(&next.to_string())
    }

    /// Returns true if the phrase has this name as its subject.
    pub(crate) fn is_by(&self, name: &str) -> bool {
        matches!(&self.opening, Opening::Name(own) if own == name)
    }

    /// Returns true if the phrase begins with this name or its possessive.
    pub(crate) fn begins_with(&self, name: &str) -> bool {
        matches!(&self.opening, Opening::Name(own) | Opening::Owner(own) if own == name)
    }

    /// Joins clauses: "A, B, and C". A repeated subject becomes a pronoun. Returns `None` without any clause.
    pub(crate) fn list(clauses: &[Self]) -> Option<Self> {
        let mut all = clauses.first()?.clone();
        for (index, clause) in clauses.iter().enumerate().skip(1) {
            let clause = match &clauses[index - 1].opening {
                Opening::Name(name) => clause.with_pronoun(name),
                Opening::Word | Opening::Owner(_) => clause.clone(),
            };
            let is_last = index + 1 == clauses.len();
            all = all.join(if is_last { ", and " } else { ", " }, &clause);
        }
        Some(all)
    }

    /// Returns the phrase with a pronoun, if it begins with this name.
    pub(crate) fn with_pronoun(&self, name: &str) -> Self {
        match &self.opening {
            Opening::Name(own) if own == name => Self::words("it ").then(&self.rest),
            Opening::Owner(own) if own == name => Self::words("its ").then(&self.rest),
            Opening::Word | Opening::Name(_) | Opening::Owner(_) => self.clone(),
        }
    }

    /// Returns the phrase as a sentence. A name keeps its spelling at the beginning.
    pub fn sentence(&self) -> String {
        (if self.opening == Opening::Word { capitalised(&self.rest) } else { self.to_string() }) + "."
    }
}

impl fmt::Display for Phrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.opening {
            Opening::Word => f.write_str(&self.rest),
            Opening::Name(name) => write!(f, "{name} {}", self.rest),
            Opening::Owner(name) => write!(f, "{} {}", possessive(name), self.rest),
        }
    }
}
