//! Targets for everything besides values: manifests, links, packages and scenarios.

use std::io::Read;
use std::sync::LazyLock;

use flate2::Compression;
use flate2::read::{DeflateEncoder, GzEncoder};
use rqchart::cluster::{self, Clusters};
use rqchart::internal::{chart::archive, input, objects, requirements};
use rqchart::plan::{Sources, plan, text};
use rqchart::rqchart_core::release::ApiVersions;
use rqchart::rqchart_core::simulate::Simulator;
use rqchart::{Chart, Manifest, Manifests, Renderer, Target, check, values};

pub(crate) static DEFAULTS: LazyLock<Manifests> =
    LazyLock::new(|| rqchart::render("", &Target::default()).expect("the defaults are valid"));

/// Manifests can be checked, and planned as part of a release. No object differs from itself.
pub(crate) fn manifests(_: &[u8], [yaml, ..]: [&str; 4]) {
    static OLD: LazyLock<Vec<Manifest>> = LazyLock::new(|| DEFAULTS.objects());
    objects::is_manifests(yaml);
    let Ok(mut new) = objects::parse_text("f", yaml) else { return };
    if new.is_empty() {
        return;
    }
    check::check_files(&[("f", yaml)], &ApiVersions::default());
    requirements::find(&new);
    assert_eq!(plan(&new, &new, &Sources::default()).objects, []);
    let is_kept = |old: &&Manifest| !new.iter().any(|new| (&new.kind, &new.name) == (&old.kind, &old.name));
    new.extend(OLD.iter().filter(is_kept).cloned().collect::<Vec<_>>());
    text::plain(&plan(&OLD, &new, &Sources::default()));
    text::markdown(&plan(&new, &OLD, &Sources::default()));
}

/// The input of kustomize and of Helm's post-renderer gets an answer.
pub(crate) fn function(_: &[u8], [yaml, ..]: [&str; 4]) {
    static RENDERER: LazyLock<Renderer> =
        LazyLock::new(|| Renderer::new(Chart::embedded()).expect("the chart is valid"));
    let clusters = Clusters::new(&RENDERER);
    cluster::function::run(&clusters, yaml).expect("the chart renders");
    cluster::stream::replace(&clusters, "f", yaml).expect("the chart renders");
}

/// A link that opens can be shared, and opens again. The input is a link, or the JSON in one.
pub(crate) fn link(bytes: &[u8], [text, ..]: [&str; 4]) {
    use rqchart::internal::link::{open, packed, scenario, share};
    let _ = scenario(text);
    let link = if text.starts_with('{') {
        packed(text, &read_all(DeflateEncoder::new(bytes, Compression::none())))
    } else {
        Ok(text.to_owned())
    };
    let Ok(state) = link.and_then(|link| open(&link)) else { return };
    let values = values::file("f", state.text().as_bytes()).into_values();
    state.finding(|path| values.pointer(path).is_some());
    assert!(rqchart::internal::conceal(&state.text(), None).is_none_or(|concealed| concealed.values.is_object()));
    if let Ok(shared) = share(&state.release, &values) {
        assert_eq!(open(&shared.link).expect("a new link opens").release, state.release);
    }
}

/// A chart that unpacks can be packed, and unpacks again. The input is an archive, or the content of one: checksums would stop
/// most changes of an archive.
pub(crate) fn package(bytes: &[u8], [chart_yaml, path, content, _]: [&str; 4]) {
    let _ = archive::unpack(bytes);
    let mut tar = tar::Builder::new(Vec::new());
    for (path, content) in [("rqlite/Chart.yaml", chart_yaml), (path, content)] {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        let _ = tar.append_data(&mut header, path, content.as_bytes());
    }
    let tar = tar.into_inner().expect("it writes to memory");
    let Ok(chart) = archive::unpack(&read_all(GzEncoder::new(&tar[..], Compression::none()))) else { return };
    assert_eq!(archive::unpack(&archive::pack(&chart)).expect("a new archive unpacks").info(), chart.info());
}

/// A valid scenario comes to an end, with the same verdict whether it is recorded or not.
pub(crate) fn scenario(bytes: &[u8], _: [&str; 4]) {
    static SIMULATOR: LazyLock<Simulator> = LazyLock::new(|| Simulator::of(&DEFAULTS.topology));
    if let (Some(scenario), _) = input::scenario(&values::file("f", bytes), &SIMULATOR) {
        assert_eq!(SIMULATOR.play(&scenario, 1).verdict, SIMULATOR.verdict(&scenario, 1));
    }
}

fn read_all(mut reader: impl Read) -> Vec<u8> {
    let mut bytes = Vec::new();
    reader.read_to_end(&mut bytes).expect("it reads from memory");
    bytes
}
