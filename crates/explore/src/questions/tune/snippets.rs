//! Settings as a product takes them.

use document::product::Snippet;
use kernel::Span;

use super::Settings;

impl Settings {
    /// Returns values in the formats of the product, the usual one first. The last format is always "set".
    pub fn snippets(&self, values: &[Span]) -> Vec<Snippet> {
        let mut snippets = self.configuration.client().snippets(&self.of_product(values));
        let options: Vec<String> = self.changes(values).iter().map(|change| change.option()).collect();
        snippets.push(Snippet { format: "set", place: "For fencepost", text: options.join(" ") });
        snippets
    }
}
