//! Removes the marks with which Markdown and chats quote a line, so that logs and settings are read without them.

/// Marks before a line, for quotes, bullets, bold text, fences and code. The first match counts.
const MARKS: [&str; 11] = ["> ", ">", "&gt; ", "- ", "* ", "+ ", "• ", "**", "```", "~~~", "`"];

/// A line without its marks.
pub(super) struct Unquoted {
    /// The text keeps the spaces around the marks, because they are the indentation of YAML.
    pub(super) text: String,
    /// True if a block of code begins or ends before the text.
    pub(super) has_fence: bool,
}

pub(super) fn unquote(line: &str) -> Unquoted {
    let (mut text, mut rest, mut has_fence) = (String::new(), line, false);
    loop {
        let start = rest.trim_start();
        let Some(after) = after_mark(start) else { break };
        has_fence |= start.starts_with("```") || start.starts_with("~~~");
        text.push_str(&rest[..rest.len() - start.len()]);
        rest = after;
    }
    // Within a sentence, a backtick separates a message from other words, as a tab does in a log.
    text.push_str(&rest.trim_end_matches(['`', '*']).replace('`', "\t"));
    Unquoted { text, has_fence }
}

/// Returns the text after a mark, or after the number of an item in a list.
fn after_mark(text: &str) -> Option<&str> {
    let after_digits = text.trim_start_matches(|c: char| c.is_ascii_digit());
    let is_numbered = (1..=3).contains(&(text.len() - after_digits.len()));
    let (text, marks) = if is_numbered { (after_digits, &[". ", ") "][..]) } else { (text, &MARKS[..]) };
    marks.iter().find_map(|mark| text.strip_prefix(mark))
}
