//! `--debug`: prints the events of `rqchart-live`. Those of other crates can have bodies and credentials, so they stay off.

use std::fmt;
use std::io::{self, Write as _};

use rqchart_core::internal::diagnostic::printable;
use rqchart_live::Timestamp;
use tracing::field::Field;
use tracing::{Event, Metadata, Subscriber, span};

pub(crate) fn enable() {
    _ = tracing::subscriber::set_global_default(Printer); // fails only the second time
}

struct Printer;

impl Subscriber for Printer {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.is_event() && metadata.target().starts_with("rqchart_live")
    }

    fn event(&self, event: &Event<'_>) {
        let mut text = String::new();
        event.record(&mut |_: &Field, value: &dyn fmt::Debug| text.push_str(&format!("{value:?}")));
        crate::report::clear_status();
        _ = writeln!(io::stderr().lock(), "debug: {:.3} {}", Timestamp::now(), printable(&text));
    }

    // No span is enabled.
    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }
    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}
    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}
    fn enter(&self, _: &span::Id) {}
    fn exit(&self, _: &span::Id) {}
}
