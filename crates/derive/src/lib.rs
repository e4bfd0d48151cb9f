//! `#[derive(Read)]`, for the types of the scenario document's model, and `#[derive(TraceText)]`,
//! for types in the trace.
//!
//! With `Read`, each field is a single call, because errors go to the reader instead of the caller.
//! Serde's derive generates seven times as much code, which the page would have to load.
//!
//! The attributes are a subset of serde's and are written `#[serde(..)]`, because the schema's
//! derive reads them as well: `default` and `default = "function"` on fields, `default` on structs,
//! `rename`, `skip` and `flatten` on fields, and `rename_all = "kebab-case"` on enums. Unknown keys are always
//! rejected, with or without `deny_unknown_fields`.
//!
//! An enum without values gets a constant `ALL` and a function `name` as well. `#[read(..)]` on an
//! enum sets the rule by which its variant is chosen.

mod attributes;
mod text;

use proc_macro::TokenStream;
use proc_macro2::TokenStream as Tokens;
use quote::quote;
use syn::{Data, DataEnum, DataStruct, DeriveInput, Error, Fields, FieldsNamed, Result, parse_macro_input};

use crate::attributes::{Attributes, ChoiceRule, MissingValue};

/// Derives `Read` for a type of the model. The crate documentation describes the attributes.
#[proc_macro_derive(Read, attributes(serde, read))]
pub fn read(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    expand(&input).unwrap_or_else(Error::into_compile_error).into()
}

/// Derives the text of a type in the trace. `kernel::TraceText` documents the format.
#[proc_macro_derive(TraceText, attributes(text))]
pub fn trace_text(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    text::expand(&input).unwrap_or_else(Error::into_compile_error).into()
}

fn expand(input: &DeriveInput) -> Result<Tokens> {
    let name = &input.ident;
    let attributes = Attributes::of(&input.attrs)?;
    let body = match &input.data {
        Data::Struct(data) => match &data.fields {
            Fields::Named(fields) => of_struct(fields, attributes.missing_value)?,
            Fields::Unnamed(_) | Fields::Unit => {
                return Err(Error::new(name.span(), "expected named fields"));
            }
        },
        Data::Enum(data) => of_enum(&attributes.choice, data)?,
        Data::Union(_) => return Err(Error::new(name.span(), "unions are not supported")),
    };
    let (names, help) = (names(input), help(input)?);
    Ok(quote! {
        impl ::format::read::Read for #name {
            fn read(from: &::format::read::Reader<'_>) -> Self { #body }
        }
        #names
        #help
    })
}

/// Returns the constant with the comment of each key of a struct.
fn help(input: &DeriveInput) -> Result<Option<Tokens>> {
    let Data::Struct(DataStruct { fields: Fields::Named(fields), .. }) = &input.data else { return Ok(None) };
    let (mut keys, mut comments) = (Vec::new(), Vec::new());
    for field in &fields.named {
        let Attributes { rename, comment, skip: false, flatten: false, .. } = Attributes::of(&field.attrs)?
        else {
            continue;
        };
        let key = rename.or_else(|| field.ident.as_ref().map(ToString::to_string)).unwrap_or_default();
        keys.push(key);
        comments.push(comment);
    }
    let name = &input.ident;
    Ok(Some(quote! {
        impl ::format::read::Keys for #name {
            const NAMES: &'static [&'static str] = &[#(#keys),*];
            const KEYS: &'static [(&'static str, &'static str)] = &[#((#keys, #comments)),*];
        }
    }))
}

/// Returns the constant `ALL` and the function `name` for an enum without values.
fn names(input: &DeriveInput) -> Option<Tokens> {
    let Data::Enum(data) = &input.data else { return None };
    if data.variants.iter().any(|variant| !matches!(variant.fields, Fields::Unit)) {
        return None;
    }
    let name = &input.ident;
    let count = data.variants.len();
    let variants: Vec<_> = data.variants.iter().map(|variant| &variant.ident).collect();
    let words = variants.iter().map(|variant| kebab(&variant.to_string()));
    Some(quote! {
        impl #name {
            /// All variants in their order.
            pub const ALL: [Self; #count] = [#(Self::#variants),*];

            /// Returns the name that documents and reports use.
            pub const fn name(self) -> &'static str {
                match self { #(Self::#variants => #words),* }
            }
        }
    })
}

fn of_struct(fields: &FieldsNamed, missing_value: MissingValue) -> Result<Tokens> {
    // The keys since the last flattened field, and the slices of those before.
    let (mut keys, mut slices) = (Vec::new(), Vec::new());
    let mut reads = Vec::new();
    for field in &fields.named {
        let name = field.ident.as_ref();
        let attributes = Attributes::of(&field.attrs)?;
        if attributes.skip {
            reads.push(quote! { #name: Default::default() });
            continue;
        }
        if attributes.flatten {
            let flattened = &field.ty;
            let flattened = quote! { <#flattened as ::format::read::Flatten> };
            reads.push(quote! { #name: #flattened::read(&mut fields) });
            slices.push(quote! { &[#(#keys),*][..], #flattened::keys() });
            keys.clear();
            continue;
        }
        let key = attributes.rename.or_else(|| name.map(ToString::to_string)).unwrap_or_default();
        reads.push(match attributes.missing_value.or(&missing_value) {
            MissingValue::None => quote! { #name: fields.required(#key) },
            MissingValue::Default => quote! { #name: fields.optional(#key, Default::default) },
            MissingValue::Function(function) => quote! { #name: fields.optional(#key, #function) },
        });
        keys.push(key);
    }
    let mut keys = quote! { &[#(#keys),*] };
    if !slices.is_empty() {
        keys = quote! { &[#(#slices,)* #keys].concat() };
    }
    Ok(quote! {
        let mut fields = from.fields(#keys);
        Self { #(#reads),* }
    })
}

fn of_enum(rule: &ChoiceRule, data: &DataEnum) -> Result<Tokens> {
    let mut words = Vec::new();
    let mut arms = Vec::new();
    for (nth, variant) in data.variants.iter().enumerate() {
        let name = &variant.ident;
        words.push(kebab(&name.to_string()));
        let read = match &variant.fields {
            Fields::Unit => quote! { { choice.bare(); Self::#name } },
            Fields::Unnamed(fields) if fields.unnamed.len() == 1 => quote! { Self::#name(choice.content()) },
            Fields::Unnamed(_) | Fields::Named(_) => {
                return Err(Error::new(name.span(), "expected at most one unnamed field"));
            }
        };
        // The last arm is the wildcard that `match` requires.
        arms.push(if nth + 1 < data.variants.len() {
            quote! { #nth => #read }
        } else {
            quote! { _ => #read }
        });
    }
    let choose = match rule {
        ChoiceRule::Word => quote! { from.choose_by_word(&[#(#words),*]) },
        ChoiceRule::Kind(noun) => quote! { from.choose_by_kind(#noun, &[#(#words),*]) },
        ChoiceRule::Action => {
            let steps = data.variants.iter().flat_map(|variant| &variant.fields).map(|field| &field.ty);
            quote! { from.choose_by_action(&[#(#words),*], &[#(<#steps as ::format::read::Keys>::NAMES),*]) }
        }
        ChoiceRule::Type => quote! { from.choose_by_type(&[#(#words),*]) },
    };
    Ok(quote! {
        let choice = #choose;
        match choice.nth { #(#arms),* }
    })
}

/// Converts a name to kebab case: `WallStep` becomes `wall-step`.
fn kebab(name: &str) -> String {
    let mut word = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !word.is_empty() {
            word.push('-');
        }
        word.push(letter.to_ascii_lowercase());
    }
    word
}

#[cfg(test)]
mod tests {
    use super::kebab;

    #[test]
    fn names_become_words() {
        assert_eq!(kebab("WallStep"), "wall-step");
        assert_eq!(kebab("Pause"), "pause");
    }
}
