//! Replaces the functions that report a panic by traps.
//!
//! Without a panic hook, a module traps at a panic and shows no message. wasm-opt can then remove the code that prepares
//! the messages. Stable Rust has no option for this.

use anyhow::Result;
use wasm_encoder::{CodeSection, Function, Module, RawSection};
use wasmparser::{KnownCustom, Name, Parser, Payload, TypeRef};

/// Parts of the names of such functions in the crate `core`. None of them returns.
const REPORTS: [&str; 7] = [
    "::panicking::",
    "::option::expect_failed",
    "::option::unwrap_failed",
    "::result::unwrap_failed",
    "::slice::index::slice_index_fail",
    "::str::slice_error_fail",
    "::cell::panic_already",
];

fn reports_panic(name: &str) -> bool {
    // The crate's name can have a hash: `core[1a2b]`.
    let Some(rest) = name.strip_prefix("core") else { return false };
    let path = rest.strip_prefix('[').and_then(|rest| rest.split_once(']')).map_or(rest, |(_, path)| path);
    REPORTS.iter().any(|start| path.starts_with(start))
}

/// Returns the indices of the functions to replace, without counting the imported ones.
fn reporting_functions(wasm: &[u8]) -> Result<Vec<u32>> {
    let (mut imported, mut found) = (0, Vec::new());
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    imported += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::CustomSection(section) => {
                let KnownCustom::Name(names) = section.as_known() else { continue };
                for names in names {
                    let Name::Function(functions) = names? else { continue };
                    for function in functions {
                        let function = function?;
                        if reports_panic(function.name) {
                            found.push(function.index - imported);
                        }
                    }
                }
            }
            _ => {}
        }
    }
    Ok(found)
}

/// Returns the module with a trap as the body of each function that reports a panic.
pub(super) fn as_traps(wasm: &[u8]) -> Result<Vec<u8>> {
    let replaced = reporting_functions(wasm)?;
    let mut trap = Function::new([]);
    trap.instructions().unreachable().end();
    let (mut module, mut code, mut functions) = (Module::new(), CodeSection::new(), 0);
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::CodeSectionStart { count, .. } => functions = count,
            Payload::CodeSectionEntry(body) => {
                if replaced.contains(&code.len()) {
                    code.function(&trap);
                } else {
                    code.raw(body.as_bytes());
                }
                if code.len() == functions {
                    module.section(&code);
                }
            }
            other => {
                if let Some((id, range)) = other.as_section() {
                    module.section(&RawSection { id, data: &wasm[range] });
                }
            }
        }
    }
    Ok(module.finish())
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{EntityType, FunctionSection, ImportSection, NameMap, NameSection, TypeSection};

    use super::*;

    /// Returns a module with an import, and a function for each name that does nothing or traps.
    fn module(functions: &[(&str, bool)]) -> Vec<u8> {
        let (mut types, mut imports) = (TypeSection::new(), ImportSection::new());
        types.ty().function([], []);
        imports.import("env", "log", EntityType::Function(0));
        let (mut declared, mut code, mut names) =
            (FunctionSection::new(), CodeSection::new(), NameMap::new());
        for (index, (name, traps)) in (1..).zip(functions) {
            let mut body = Function::new([]);
            if *traps {
                body.instructions().unreachable();
            }
            body.instructions().end();
            declared.function(0);
            code.function(&body);
            names.append(index, name);
        }
        let (mut module, mut section) = (Module::new(), NameSection::new());
        section.functions(&names);
        module.section(&types).section(&imports).section(&declared).section(&code).section(&section);
        module.finish()
    }

    #[test]
    fn only_the_functions_that_report_a_panic_are_replaced() {
        let expected = [
            ("std::panicking::set_hook", false),
            ("core::panicking::panic_fmt", true),
            ("core[1a2b]::option::unwrap_failed", true),
            ("core::ptr::drop_in_place<std::panicking::Payload>", false),
        ];
        let before = module(&expected.map(|(name, _)| (name, false)));
        assert_eq!(as_traps(&before).unwrap(), module(&expected));
    }
}
