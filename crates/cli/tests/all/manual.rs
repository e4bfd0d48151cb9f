//! Compares `docs/cli.md` with `--help`.

use std::collections::BTreeSet;
use std::fs;

use crate::common::{good, root};

/// Returns the long and short options that a text names, except those for help.
fn options(text: &str) -> BTreeSet<&str> {
    let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '-');
    let options = words.filter(|word| word.starts_with('-') && word.ends_with(char::is_alphabetic));
    options.filter(|option| !["-h", "--help"].contains(option)).collect()
}

#[test]
fn the_manual_has_every_command_and_option() {
    let page = fs::read_to_string(root().join("docs/cli.md")).expect("read the page");
    let help = good(&["--help"]);
    assert!(options(&help).is_subset(&options(&page)), "docs/cli.md lacks an option of:\n{help}");

    let list = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    let names = list.map_while(|line| line.strip_prefix("  ")?.split(' ').next());
    let commands: Vec<&str> = names.filter(|name| !["", "help"].contains(name)).collect();
    assert!(commands.contains(&"run"), "no commands found in:\n{help}");
    for command in commands {
        let section = page.split("\n## ").find(|section| section.starts_with(&format!("`{command}`")));
        let found = options(section.unwrap_or_else(|| panic!("docs/cli.md has no section `{command}`")));
        // The options of `live` belong to another program, whose own tests compare them.
        let help = good(&["help", command]);
        let missing: Vec<&str> = options(&help).difference(&found).copied().collect();
        assert!(missing.is_empty(), "docs/cli.md, section `{command}`, lacks {missing:?}");
    }
}
