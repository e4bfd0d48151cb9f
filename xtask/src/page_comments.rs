//! Removes the comments and the indentation of the styles and scripts in `index.html`.
//!
//! Trunk's own minifier breaks the page's scripts: it calls `Promise.all` without its object.

/// Only comments at the start of a line or an element count, so that a string or an address is never taken for one.
pub(crate) fn removed(page: &str) -> String {
    let page = page.replace(">/*", ">\n/*");
    let (mut kept, mut rest) = (String::new(), page.trim_start());
    while !rest.is_empty() {
        if rest.starts_with("/*")
            && let Some((_, after)) = rest.split_once("*/")
        {
            rest = after.trim_start();
            continue;
        }
        let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
        rest = after.trim_start();
        if !line.starts_with("// ") {
            kept.extend([line, "\n"]);
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    #[test]
    fn code_beside_a_comment_and_strings_stay() {
        let page =
            "a {\n  /* One,\n  two. */ top: 0;\n\n  content: '/* b */';\n}\n  // Three.\n  go('http://c');";
        assert_eq!(super::removed(page), "a {\ntop: 0;\ncontent: '/* b */';\n}\ngo('http://c');\n");
    }
}
