//! Builds scripts from the pieces of migrations in `pieces.sql`.

/// Returns the script of a seed. `@` stands for the prefix of its names.
pub fn script(seed: usize) -> String {
    let mut state = seed as u64;
    let mut below = |limit: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(state >> 33).unwrap() % limit
    };
    let mut pieces: Vec<_> = include_str!("pieces.sql").split("\n\n").skip(1).collect();
    let mut chosen = vec![pieces.remove(0).to_owned()];
    // The first seeds have each piece once.
    let mut next = seed % pieces.len();
    for _ in 0..=below(3) {
        let piece = pieces.remove(next).trim();
        let can_wrap = !["TRANSACTION", "PRAGMA"].iter().any(|word| piece.contains(word));
        chosen.push(match below(16) {
            0 if can_wrap => format!("BEGIN IMMEDIATE;\n{piece}\nEND;"),
            1 if can_wrap => format!("PRAGMA foreign_keys = 0;\nbegin;\n{piece}\ncommit;\nPRAGMA foreign_keys = 1;"),
            2 => format!("PRAGMA recursive_triggers(yes);\n{piece}"),
            _ => piece.to_owned(),
        });
        // The last three are refused or warned of, which would hide the rows of too many scripts.
        next = below(pieces.len() - 3);
    }
    let (newline, spans_lines) = (["\n", "\r\n"][below(2)], below(3) == 0);
    let mut script = ["", "", "\u{feff}"][below(3)].to_owned();
    for line in chosen.iter().flat_map(|piece| piece.lines()) {
        script.push_str(&line.replace('~', if spans_lines { "\n  " } else { " " }).replace("LONG", &"ü;".repeat(2500)));
        script.push_str(["\n", "\n", "\n", "\n\n", " ", " -- it's; random()\n", " /* ; ' */\n"][below(7)]);
    }
    script.replace('\n', newline)
}
