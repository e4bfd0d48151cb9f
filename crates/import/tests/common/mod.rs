//! Imports texts, and checks what holds for every import.

use document::Document;
use import::{Import, Reader};

/// Imports named inputs, and checks that each assumed key is in the document and can be set.
pub(crate) fn read(inputs: &[(&str, &str)]) -> Import {
    let mut reader = Reader::new();
    for (name, text) in inputs {
        reader.begin(name);
        reader.feed(text.as_bytes()).unwrap();
    }
    let import = reader.finish().unwrap_or_else(|error| panic!("{error}: {inputs:?}"));
    let document = Document::parse(&import.document).unwrap();
    assert_eq!(document.scenario().unwrap().assumed.len(), import.assumed.len());
    assert_eq!(import.contradiction.is_some(), import.reproduced == Some(false));
    for assumed in &import.assumed {
        let mut changed = document.clone();
        assert!(document.at(&assumed.key).is_some(), "{assumed}");
        changed.set(&assumed.key, &assumed.value).unwrap();
        assert_eq!(changed.scenario().unwrap(), document.scenario().unwrap(), "{assumed}");
    }
    import
}

pub(crate) fn one(text: &str) -> Import {
    read(&[("text", text)])
}
