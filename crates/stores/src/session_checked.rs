//! A store that checks each writer's grant with the lock service before it writes.
//!
//! The store remembers no tokens. A token identifies a grant, and the lock service knows whether
//! the grant exists. The lease can expire while the answer is on its way, between the check and the
//! write. Without an answer, the store cannot write. This guard does not ask the lock service: a
//! component in front of the store does, and passes on only confirmed writes.

use crate::{Admission, Guard, Op, Rejection, StoreState, Token};

/// Accepts every write that has a token. The lock service has confirmed the grant before.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SessionChecked;

impl Guard for SessionChecked {
    fn admit(&self, _shelf: &StoreState, op: Op) -> Admission {
        match op.precondition() {
            Some(precondition) if precondition.token().is_none() => Admission::Reject(Rejection::NoToken),
            Some(_) | None => Admission::ACCEPT,
        }
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match self.describe_precondition(op) {
            Some(token) => format!("the lock service confirmed the grant with {token}"),
            None => "the lock service confirmed the grant".into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::{claim, row_with_version, write};

    #[test]
    fn a_grant_has_to_be_named_and_its_number_is_compared_with_nothing() {
        let row = row_with_version(3);
        for op in [write(None, 3), claim(None)] {
            assert_eq!(SessionChecked.admit(&row, op), Admission::Reject(Rejection::NoToken));
        }
        for op in [write(Some(12), 0), write(Some(7), 0), claim(Some(1))] {
            assert_eq!(SessionChecked.admit(&row, op), Admission::ACCEPT);
        }
    }
}
