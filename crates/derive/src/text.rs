//! `#[derive(TraceText)]`: a type's part of a line in the trace's text. `kernel::TraceText` documents the format.

use proc_macro2::TokenStream as Tokens;
use quote::{format_ident, quote};
use syn::{Attribute, Data, DeriveInput, Error, Fields, GenericParam, Ident, LitStr, Result};

pub(crate) fn expand(input: &DeriveInput) -> Result<Tokens> {
    let name = &input.ident;
    let mut word_method = quote! {};
    let body = match &input.data {
        Data::Struct(data) => {
            let (pattern, values) = fields(&data.fields)?;
            let write = if matches!(&data.fields, Fields::Unnamed(all) if all.unnamed.len() == 1) {
                quote! { #(kernel::TraceText::write_text(#values, line);)* }
            } else {
                quote! { kernel::write_fields(line, &[#(#values),*]); }
            };
            quote! { let Self #pattern = self; #write }
        }
        Data::Enum(data) => {
            let (mut arms, mut words) = (Vec::new(), Vec::new());
            for variant in &data.variants {
                let ident = &variant.ident;
                let word = match attribute(&variant.attrs)? {
                    Some(Text::Word(word)) => word,
                    Some(Text::Skip) => return Err(Error::new(ident.span(), "only fields can be skipped")),
                    None => crate::kebab(&ident.to_string()),
                };
                let (pattern, values) = fields(&variant.fields)?;
                words.push(quote! { Self::#ident { .. } => #word, });
                arms.push(quote! {
                    Self::#ident #pattern => {
                        line.push_str(#word);
                        kernel::write_fields(line, &[#(#values),*]);
                    }
                });
            }
            word_method = quote! { fn word(&self) -> &'static str { match self { #(#words)* } } };
            quote! { match self { #(#arms)* } }
        }
        Data::Union(_) => return Err(Error::new(name.span(), "unions have no text")),
    };
    let (generics, arguments, conditions) = input.generics.split_for_impl();
    // A parameter with a bound of its own provides the text of what it stands for (`A: App`).
    let bare = input.generics.params.iter().filter_map(|param| match param {
        GenericParam::Type(param) if param.bounds.is_empty() => Some(&param.ident),
        GenericParam::Type(_) | GenericParam::Lifetime(_) | GenericParam::Const(_) => None,
    });
    let conditions = conditions.map_or_else(|| quote! { where }, |conditions| quote! { #conditions, });
    Ok(quote! {
        impl #generics kernel::TraceText for #name #arguments #conditions #(#bare: kernel::TraceText),* {
            fn write_text(&self, line: &mut String) { #body }
            #word_method
        }
    })
}

/// Returns a pattern that binds all fields that have a text, and the bound names.
fn fields(fields: &Fields) -> Result<(Tokens, Vec<Ident>)> {
    let mut patterns = Vec::new();
    let mut values = Vec::new();
    for (nth, field) in fields.iter().enumerate() {
        let value = format_ident!("field_{nth}");
        let is_skipped = match attribute(&field.attrs)? {
            Some(Text::Skip) => true,
            Some(Text::Word(_)) => return Err(Error::new(value.span(), "fields have no word")),
            None => false,
        };
        let bound = if is_skipped {
            quote! { _ }
        } else {
            quote! { #value }
        };
        patterns.push(match &field.ident {
            Some(name) => quote! { #name: #bound },
            None => bound,
        });
        if !is_skipped {
            values.push(value);
        }
    }
    let pattern = match fields {
        Fields::Named(_) => quote! { { #(#patterns),* } },
        Fields::Unnamed(_) => quote! { ( #(#patterns),* ) },
        Fields::Unit => quote! {},
    };
    Ok((pattern, values))
}

enum Text {
    Skip,
    Word(String),
}

fn attribute(attributes: &[Attribute]) -> Result<Option<Text>> {
    let Some(attribute) = attributes.iter().find(|attribute| attribute.path().is_ident("text")) else {
        return Ok(None);
    };
    if let Ok(word) = attribute.parse_args::<LitStr>() {
        return Ok(Some(Text::Word(word.value())));
    }
    let word: Ident = attribute.parse_args()?;
    if word == "skip" {
        Ok(Some(Text::Skip))
    } else {
        Err(Error::new(word.span(), "expected `skip` or a string"))
    }
}
