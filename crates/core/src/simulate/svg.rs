//! Draws a trace as an SVG.

use std::fmt::Write;

use super::trace::{State, Trace, seconds};
use crate::html::escape_html;

/// The width of the labels, and of the lanes beside them.
const LABEL: u64 = 120;
const WIDTH: u64 = 840;
/// The height of a lane, and of what is above the first one.
const LANE: u64 = 22;
const TOP: u64 = 64;
/// The colours of Okabe and Ito, which colour-blind people can tell apart.
const COLOURS: [&str; 8] = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#f0e442", "#999999"];

impl Trace {
    /// Returns the run as an SVG file. There is a lane for the leader, the quorum, writes and reads, and one for each pod that was
    /// Ready at some time. A dotted line marks each step of the scenario.
    pub fn svg(&self) -> String {
        let mut pods: Vec<&String> = self.states.iter().flat_map(|state| &state.ready).collect();
        pods.sort_by_key(|name| (name.len(), name.as_str()));
        pods.dedup();
        let height = TOP + LANE * (4 + pods.len() as u64) + 40;
        let (width, title) =
            (LABEL + WIDTH + 20, escape_html(&format!("{}: {}", self.scenario, self.verdict.in_words())));
        let mut svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" \
             font-family=\"sans-serif\" font-size=\"12\" role=\"img\">\n<title>{title}</title>\n\
             <rect width=\"100%\" height=\"100%\" fill=\"#ffffff\"/>\n\
             <text x=\"10\" y=\"20\" font-size=\"14\" font-weight=\"bold\">{title}</text>\n"
        );
        for (y, line) in [38, 52].into_iter().zip(self.cause.iter().chain(&self.note)) {
            let _ = writeln!(svg, "<text x=\"10\" y=\"{y}\">{}</text>", escape_html(line));
        }
        let colour = |name: &String| {
            let index = pods.iter().position(|pod| *pod == name).unwrap_or(pods.len());
            COLOURS[index % COLOURS.len()]
        };
        let grey = |condition: bool| condition.then(|| ("#4d4d4d", String::new()));
        self.lane(&mut svg, 0, "leader", |state| Some((colour(state.leader.as_ref()?), state.leader.clone()?)));
        self.lane(&mut svg, 1, "quorum", |state| grey(state.quorum));
        self.lane(&mut svg, 2, "writes", |state| grey(state.writes));
        self.lane(&mut svg, 3, "reads", |state| grey(state.reads));
        for (index, pod) in pods.iter().enumerate() {
            self.lane(&mut svg, 4 + index as u64, pod, |state| {
                state.ready.contains(pod).then(|| (colour(pod), "Ready".to_owned()))
            });
        }
        self.mark_steps(&mut svg, height - 36);
        self.axis(&mut svg, height - 16);
        svg.push_str("</svg>\n");
        svg
    }

    fn mark_steps(&self, svg: &mut String, bottom: u64) {
        for event in self.events.iter().filter(|event| event.step) {
            let (x, pod) = (self.x(event.at), event.pod.as_deref().unwrap_or("all"));
            let text = escape_html(&format!("{} {pod}: {}", seconds(event.at), event.text));
            let _ = writeln!(
                svg,
                "<line x1=\"{x}\" y1=\"{}\" x2=\"{x}\" y2=\"{bottom}\" stroke=\"#000000\" stroke-dasharray=\"2 3\"><title>{text}</title></line>",
                TOP - 8
            );
        }
    }

    /// Writes five times below the lanes.
    fn axis(&self, svg: &mut String, y: u64) {
        for part in 0..=4 {
            let at = self.lasts * part / 4;
            let (x, anchor) = (self.x(at), if part == 4 { "end" } else { "middle" });
            let _ = writeln!(svg, "<text x=\"{x}\" y=\"{y}\" text-anchor=\"{anchor}\">{}</text>", seconds(at));
        }
    }

    /// The position of a time.
    fn x(&self, at: u64) -> u64 {
        LABEL + (at * WIDTH).checked_div(self.lasts).unwrap_or_default().min(WIDTH)
    }

    /// Draws a lane with a bar wherever `bar` returns a colour and a title.
    fn lane<'a>(
        &'a self,
        svg: &mut String,
        row: u64,
        label: &str,
        bar: impl Fn(&'a State) -> Option<(&'a str, String)>,
    ) {
        let y = TOP + row * LANE;
        let _ = writeln!(svg, "<text x=\"10\" y=\"{}\">{}</text>", y + 14, escape_html(label));
        let ends = self.states.iter().skip(1).map(|state| state.from).chain([self.lasts]);
        let mut bars: Vec<(u64, u64, (&str, String))> = Vec::new();
        for (state, end) in self.states.iter().zip(ends) {
            let Some(style) = bar(state) else { continue };
            match bars.last_mut() {
                Some((_, last, same)) if *last == state.from && *same == style => *last = end,
                _ => bars.push((state.from, end, style)),
            }
        }
        for (from, to, (colour, name)) in bars {
            let (x, width) = (self.x(from), (self.x(to) - self.x(from)).max(1));
            let title = escape_html(&format!("{name} {} to {}", seconds(from), seconds(to)));
            let _ = writeln!(
                svg,
                "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{}\" fill=\"{colour}\"><title>{}</title></rect>",
                LANE - 6,
                title.trim_start()
            );
        }
    }
}
