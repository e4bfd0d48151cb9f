//! Reference-counted values, compared by identity.

use std::ops::Deref;
use std::rc::Rc;

use send_wrapper::SendWrapper;

/// A shared value. Two are equal if they point to the same allocation. A signal can hold it
/// although `T` is not `Send`, because it never leaves the page's thread.
pub(crate) struct Shared<T>(SendWrapper<Rc<T>>);

impl<T> Shared<T> {
    pub(crate) fn new(value: T) -> Self {
        Rc::new(value).into()
    }

    pub(crate) fn into_rc(self) -> Rc<T> {
        self.0.take()
    }
}

impl<T> From<Rc<T>> for Shared<T> {
    fn from(value: Rc<T>) -> Self {
        Self(SendWrapper::new(value))
    }
}

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> PartialEq for Shared<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.0
    }
}
