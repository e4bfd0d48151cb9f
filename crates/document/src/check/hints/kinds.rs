//! Leads from the name of a product to its lock kind and preset, and from other names to kinds of stores
//! and faults.

use super::products::{Catalogue, Product};
use super::with_note;
use crate::model::KINDS;
use crate::product::Preset;
use format::base::nearest::longer_forms;
use format::base::{list, nearest, plain};

/// Returns the product that a word names. A part of the word does not count if the whole is like a `valid` one.
fn product_unless_typo<'c>(catalogue: &'c Catalogue, word: &str, valid: &[&str]) -> Option<Product<'c>> {
    let product = catalogue.product_called(word)?;
    let is_like_valid = nearest(word, valid.iter().copied()).is_some() || longer_forms(word, valid).len() > 1;
    (product.is_called(word) || !is_like_valid).then_some(product)
}

/// Returns the hint for an unknown `lock.kind`.
pub(super) fn lock_kind(catalogue: &Catalogue, word: &str) -> Option<String> {
    if KINDS.iter().any(|kind| plain(kind.name) == plain(word)) {
        return None;
    }
    let product =
        product_unless_typo(catalogue, word, &KINDS.iter().map(|kind| kind.name).collect::<Vec<_>>())?;
    let kinds = product.kinds();
    let text = match product.client() {
        "" => format!("for {}, use {}", product.title(), list(&kinds, "or")),
        client => format!(
            "for {}, use {}, and give the workers `client = \"{client}\"`",
            product.title(),
            list(&kinds, "or")
        ),
    };
    Some(with_note(text, product.note()))
}

/// Returns the hint for an unknown `client` in a document with the lock kind `kind`.
pub(super) fn client(catalogue: &Catalogue, word: &str, kind: &str) -> Option<String> {
    let product = product_unless_typo(catalogue, word, &Preset::all().map(Preset::name).collect::<Vec<_>>())?;
    let (title, kinds) = (product.title(), product.kinds());
    let mut text = match product.client() {
        "" => format!("for {title}, leave `client` out"),
        client if plain(client) == plain(word) => return None,
        client => format!("for {title}, use `{client}`"),
    };
    if !kinds.contains(&kind) {
        text += &format!(", and set `lock.kind` to {}", list(&kinds, "or"));
    }
    let presets: Vec<&str> = catalogue
        .products()
        .filter(|other| !other.client().is_empty() && other.kinds().first() == kinds.first())
        .map(|other| other.client())
        .collect();
    if product.client().is_empty() && product.note().is_empty() && !presets.is_empty() {
        text += &format!("; for a particular library, use {}", list(&presets, "or"));
    }
    Some(with_note(text, product.note()))
}

/// Returns the hint for an unknown kind in `section`: "store" or "fault".
pub(super) fn other_kind(catalogue: &Catalogue, section: &str, word: &str) -> Option<String> {
    let (kinds, note) = catalogue.kinds(section, word)?;
    Some(with_note(format!("use {}", list(&kinds.split(' ').collect::<Vec<_>>(), "or")), note))
}
