//! Leads from the name of a product to the preset or the kind of lock that stands for it.

use super::products::Catalogue;
use super::with_note;

/// The model to use for a product.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StandIn {
    /// Name of the product in sentences.
    pub title: String,
    /// Name of its preset, or else of the kind of lock that is most like it.
    pub name: String,
    /// What else the model needs, or how it differs; or empty.
    pub note: String,
}

impl StandIn {
    /// Returns the model for the product that a text names, such as "k8s" or "Agenda on MongoDB".
    pub fn of(text: &str) -> Option<Self> {
        let catalogue = Catalogue::read();
        let product = catalogue.product_called(text)?;
        let name = match product.client() {
            "" => *product.kinds().first()?,
            client => client,
        };
        Some(Self {
            title: product.title().to_owned(),
            name: name.to_owned(),
            note: product.note().to_owned(),
        })
    }

    /// Returns the hint for an error message.
    pub fn hint(&self) -> String {
        with_note(format!("for {}, use `{}`", self.title, self.name), &self.note)
    }
}
