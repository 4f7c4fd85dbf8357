//! Tests when `start.sh` preloads the library for large stacks. `live::` tests with a real rqlited that it works.

use crate::pod::{Pod, scripts};
use crate::{Test, tests};

pub fn tests() -> Vec<Test> {
    tests![rqlited_starts_without_a_library_that_it_cannot_load]
}

fn rqlited_starts_without_a_library_that_it_cannot_load() {
    for (size, can_load, is_preloaded) in [("large", true, true), ("large", false, false), ("small", true, false)] {
        let pod = Pod::new("rqdb-0").variable("RQCHART_THREAD_STACKS", size);
        let (_, start) = scripts().into_iter().find(|(name, _)| name == "start.sh").unwrap();
        let functions = &start[start.find("# little_endian").unwrap()..start.find("# note_start").unwrap()];
        // The shell itself stands in for the program's file.
        let functions = functions.replace("/tmp/", "./tmp/").replace("command -v rqlited", "echo /proc/$$/exe");
        let script =
            format!("set -eu; {functions} rqlited() {{ {can_load}; }}; enlarge_stacks; echo \"${{LD_PRELOAD-none}}\"");
        let run = pod.with_text("scripts/test.sh", &script).run("test.sh", &[]);
        assert_eq!(run.out.last().unwrap() != "none", is_preloaded, "{run:?}");
        assert_eq!(run.out[0].contains("warning"), !can_load, "{run:?}");
    }
}
