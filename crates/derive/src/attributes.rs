//! Parses the attributes that set the spelling and the default of a key.

use syn::{Attribute, Expr, ExprLit, Lit, LitStr, Meta, MetaNameValue, Path, Result};

/// Value of a key that is missing in the document.
#[derive(Default)]
pub(crate) enum MissingValue {
    /// None: the key is required.
    #[default]
    None,
    /// `Default::default()`.
    Default,
    /// The result of a function.
    Function(Path),
}

impl MissingValue {
    /// Returns this value, or that of the whole struct if the field has none.
    pub(crate) fn or<'f>(&'f self, whole: &'f Self) -> &'f Self {
        match self {
            Self::None => whole,
            Self::Default | Self::Function(_) => self,
        }
    }
}

/// Attributes of a type or a field.
#[derive(Default)]
pub(crate) struct Attributes {
    pub(crate) rename: Option<String>,
    pub(crate) missing_value: MissingValue,
    /// Set for a field that is no key of the document.
    pub(crate) skip: bool,
    /// Set for a field whose keys are in the table of its struct.
    pub(crate) flatten: bool,
    pub(crate) choice: ChoiceRule,
    /// The doc comment on one line.
    pub(crate) comment: String,
}

/// Rule by which the variant of an enum is chosen. `#[read(..)]` selects it.
#[derive(Default)]
pub(crate) enum ChoiceRule {
    /// By a word, such as "watch" or `{ poll = "1s" }`.
    #[default]
    Word,
    /// By the key `kind`. The text is the noun for messages, such as "a fault".
    Kind(String),
    /// By the key that names the action of a step.
    Action,
    /// By the type of the value: a string, or a table or list.
    Type,
}

impl Attributes {
    pub(crate) fn of(attributes: &[Attribute]) -> Result<Self> {
        let mut read = Self { comment: comment(attributes), ..Self::default() };
        for attribute in attributes.iter().filter(|attribute| attribute.path().is_ident("serde")) {
            attribute.parse_nested_meta(|meta| {
                let text = || meta.value()?.parse::<LitStr>();
                if meta.path.is_ident("rename") {
                    read.rename = Some(text()?.value());
                } else if meta.path.is_ident("default") {
                    let function = meta.input.peek(syn::Token![=]).then(|| text()?.parse()).transpose()?;
                    read.missing_value = function.map_or(MissingValue::Default, MissingValue::Function);
                } else if meta.path.is_ident("skip") {
                    read.skip = true;
                } else if meta.path.is_ident("flatten") {
                    read.flatten = true;
                } else if meta.path.is_ident("rename_all") {
                    if text()?.value() != "kebab-case" {
                        return Err(meta.error("expected \"kebab-case\""));
                    }
                } else if !meta.path.is_ident("deny_unknown_fields") {
                    return Err(meta.error("`Read` does not support this attribute"));
                }
                Ok(())
            })?;
        }
        for attribute in attributes.iter().filter(|attribute| attribute.path().is_ident("read")) {
            attribute.parse_nested_meta(|meta| {
                read.choice = if meta.path.is_ident("kind") {
                    ChoiceRule::Kind(meta.value()?.parse::<LitStr>()?.value())
                } else if meta.path.is_ident("action") {
                    ChoiceRule::Action
                } else if meta.path.is_ident("by_type") {
                    ChoiceRule::Type
                } else {
                    return Err(meta.error("expected `kind`, `action` or `by_type`"));
                };
                Ok(())
            })?;
        }
        Ok(read)
    }
}

/// Returns the first paragraph of a doc comment.
fn comment(attributes: &[Attribute]) -> String {
    let line = |attribute: &Attribute| match &attribute.meta {
        Meta::NameValue(MetaNameValue {
            path,
            value: Expr::Lit(ExprLit { lit: Lit::Str(text), .. }),
            ..
        }) if path.is_ident("doc") => Some(text.value().trim().to_owned()),
        _ => None,
    };
    let lines = attributes.iter().filter_map(line).take_while(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join(" ")
}
