//! A program written against the first version of the library.
//!
//! It compiles and gives the same results in every later version. Add to it, but never change what is here.

#![expect(clippy::unwrap_used, reason = "a test")]
#![expect(deprecated, reason = "old names keep working")]

use rqchart::layers::{self, Layer, edit, file, merge, set_file_paths};
use rqchart::link::{self, Target};
use rqchart::plan::{stream, text};
use rqchart::{Chart, Document, Error, Manifest, Renderer, Rendering, bundle, check, diff, manifest, package, placed};
use rqchart_core::diagnostic::{Code, Diagnostic, Severity};
use rqchart_core::plan::{Kind, Plan, Sources, Verdict};
use rqchart_core::release::{ApiVersions, KubeVersion, Release};
use rqchart_core::simulate::{Scenario, Simulator, Step, Verdict as Outcome, What, builtin};
use rqchart_core::topology::Topology;
use rqchart_core::{schema, values};
use serde_json::{Value, json};

fn release(chart: &Chart) -> Release {
    let release = Release::new("rqdb", "db", chart.info().clone(), KubeVersion::DEFAULT).unwrap();
    release.with_api_versions(ApiVersions::default())
}

/// Renders text as the program `rqchart template` does.
fn render(layers: &[Layer<'_>]) -> Result<Rendering, Error> {
    let chart = Chart::embedded();
    let (info, release) = (chart.info().clone(), Ok(release(&chart)));
    let renderer = Renderer::new(chart)?;
    let merged = merge(layers);
    placed::render(&merged, release, &info, |values, release| renderer.lint(values, release))
}

fn manifests(values: &str) -> Vec<Manifest> {
    let rendering = render(&[Layer::File { name: "values.yaml", text: values.as_bytes() }]).unwrap();
    manifest::parse(&rendering.documents).unwrap()
}

#[test]
fn values_are_merged_rendered_and_written() {
    let file = Layer::File { name: "values.yaml", text: b"replicas: 5\n" };
    let rendering = render(&[file, Layer::Set("storage.size=20Gi")]).unwrap();
    assert!(rendering.diagnostics.is_empty() && rendering.topology.is_some());
    let documents: Vec<&Document> = rendering.documents.iter().collect();
    let stream = bundle::stream(&documents, "rqlite");
    assert!(stream.starts_with("---\n# Source: rqlite/templates/") && stream.contains("storage: \"20Gi\""));
    assert!(bundle::files(&documents, "rqlite").iter().any(|(path, _)| path == "rqlite/templates/statefulset.yaml"));
    let manifests = manifest::parse(&rendering.documents).unwrap();
    assert_eq!(check::check(&manifests, &rendering.topology.unwrap()), []);
}

#[test]
fn findings_have_a_code_a_path_and_a_place() {
    let rendering =
        render(&[Layer::File { name: "values.yaml", text: b"replicas: 3\nstorage: {siz: 1Gi}\n" }]).unwrap();
    let [Diagnostic { code, severity, path, location: Some(location), hint: Some(_), .. }] = &rendering.diagnostics[..]
    else {
        panic!("{:?}", rendering.diagnostics)
    };
    assert_eq!((*code, *severity, path.as_str()), (Code::UnknownKey, Severity::Error, "/storage/siz"));
    assert_eq!((location.source.as_str(), location.line, location.column), ("values.yaml", 2, 11));
    assert!(rendering.documents.is_empty());
}

#[test]
fn texts_of_values_are_read_and_edited() {
    let read = file("values.yaml", b"replicas: 3 # all\n");
    assert!(placed::is_readable(&read));
    assert_eq!(read.locate("/replicas").unwrap().column, 11);
    assert_eq!(edit("replicas: 3 # all\n", "/replicas", Some(&json!(5))).unwrap(), "replicas: 5 # all\n");
    assert_eq!(set_file_paths("tls.ca=ca.pem"), ["ca.pem"]);
    let merged: layers::Merged<'_> = merge(&[Layer::SetJson("{\"replicas\": 7}")]);
    assert_eq!(merged.into_values(), json!({ "replicas": 7 }));
}

#[test]
fn changes_are_planned() {
    let sources = Sources::default();
    let plan: Plan = rqchart::plan::plan(&manifests("replicas: 5\n"), &manifests("replicas: 1\n"), &sources);
    assert_eq!((plan.verdict, plan.consequences[0].id), (Verdict::Dangerous, Kind::ScaleInLosesQuorum));
    assert!(text::plain(&plan).starts_with("Verdict: dangerous\n"));
    let read = stream::read("live", "apiVersion: v1\nkind: Service\nmetadata: {name: a}\n").unwrap();
    assert_eq!((read[0].kind.as_str(), read[0].name.as_str()), ("Service", "a"));
}

#[test]
fn values_are_compared() {
    let chart = Chart::embedded();
    let release = release(&chart);
    let renderer = Renderer::new(chart).unwrap();
    let difference = diff::diff(&renderer, &json!({}), &json!({ "replicas": 5 }), &release).unwrap().unwrap();
    assert_eq!(difference.effects[0].setting, "/replicas");
}

#[test]
fn links_are_shared_and_opened() {
    let shared = link::share(&Target::default(), &json!({ "replicas": 5 })).unwrap();
    assert_eq!(link::open(&shared.link).unwrap().values["replicas"], 5);
    // A link that the first version wrote.
    let state =
        link::open("v=1,s=ATMAzP97InJlbGVhc2UiOnsibmFtZSI6InJxZGIifSwidmFsdWVzIjp7InJlcGxpY2FzIjo1fX0").unwrap();
    assert_eq!((state.release.name.as_str(), &state.values["replicas"]), ("rqdb", &Value::from(5)));
}

#[test]
fn charts_are_packed_and_unpacked() {
    let chart = Chart::embedded().with_values("replicas: 5\n");
    let unpacked = package::unpack(&package::pack(&chart)).unwrap();
    assert_eq!(unpacked.own_values(), Some("replicas: 5\n"));
    assert!(package::file_name(&chart).ends_with(".tgz"));
}

#[test]
fn scenarios_are_simulated() {
    let rendering = render(&[]).unwrap();
    let simulator = Simulator::of(&rendering.topology.unwrap());
    assert!(builtin(&simulator).len() > 10);
    let steps = vec![Step::new(0, What::LoseDisk, ["rqdb-0"]), Step::new(60, What::Kill, ["rqdb-1"])];
    let trace = simulator.play(&Scenario::new("two-faults", "", steps), 1);
    assert_eq!((trace.verdict, trace.lost), (Outcome::Held, 0));
}

#[test]
fn a_renderer_can_be_used_after_a_panic() {
    let chart = Chart::embedded();
    let release = release(&chart);
    let renderer = Renderer::new(chart).unwrap();
    let rendering = std::panic::catch_unwind(|| renderer.render(&json!({}), &release).unwrap());
    assert!(!rendering.unwrap().documents.is_empty());
}

#[test]
fn typed_values_are_written_as_literals() {
    let issuer = values::Issuer { name: values::DnsName::new("ca").unwrap(), kind: values::IssuerKind::ClusterIssuer };
    let client = values::ClientTls { issuer: Some(issuer), ..Default::default() };
    let defaults = values::ScheduledBackup::default();
    let scheduled = values::ScheduledBackup {
        schedule: Some(values::CronSchedule::new("0 3 * * *").unwrap()),
        time_zone: None,
        suspend: false,
        keep: defaults.keep,
        volume: defaults.volume,
        resources: defaults.resources,
        starting_deadline_seconds: None,
        active_deadline_seconds: defaults.active_deadline_seconds,
        successful_jobs_history_limit: defaults.successful_jobs_history_limit,
        failed_jobs_history_limit: defaults.failed_jobs_history_limit,
    };
    let typed = values::Values {
        tls: values::Tls { client: Some(client), node: None },
        backup: values::Backup { automatic: values::AutomaticBackup::default(), scheduled },
        ..Default::default()
    };
    let json = json!({
        "tls": { "client": { "issuer": { "name": "ca", "kind": "ClusterIssuer" } } },
        "backup": { "scheduled": { "schedule": "0 3 * * *" } },
    });
    assert_eq!(schema::validate(&json).unwrap(), typed);
    assert_eq!(schema::accepted(&serde_json::to_value(&typed).unwrap()).unwrap(), typed);
    let topology = Topology::resolve(typed.clone(), &release(&Chart::embedded()));
    assert_eq!(topology.access.certificates[0].issuer, "ca");
    assert_eq!((topology.access.tls, topology.settings.backup), (typed.tls, typed.backup));
}

#[test]
fn frozen_settings_can_move_between_threads() {
    let both = (values::Values::default(), rqchart_core::settings::Values::default());
    let copy = both.clone();
    let moved = std::thread::spawn(move || copy).join().unwrap();
    assert!(std::thread::scope(|scope| scope.spawn(|| moved == both).join().unwrap()));
}

/// What commit f7bfeea has added.
mod since_f7bfeea {
    use rqchart_core::capacity::{self, Capacity, Limit, Resource};
    use rqchart_core::diagnostic::Finding;
    use rqchart_core::plan::FieldChange;
    use rqchart_core::settings::Quantity;

    const _: fn(&Finding) -> Finding = Finding::masked;
    const _: fn(&FieldChange) -> &Option<[Option<String>; 2]> = |field| &field.masked;
    const _: fn(&Quantity) -> u64 = Quantity::bytes;
    const _: u64 = capacity::WARNING_PERCENT;
    const _: fn(u64) -> u64 = capacity::memory_for_answer;
    const _: [fn(u64) -> String; 2] = [capacity::gibibytes, capacity::size_text];
    const _: [Resource; 4] = [
        Resource::PodDisk { has_database: true },
        Resource::JobDisk { uploads: true },
        Resource::JobMemory { uploads: true },
        Resource::BackupVolume { keep: 7 },
    ];

    #[test]
    fn the_capacity_of_a_release_is_known() {
        let capacity = Capacity::of(&rqchart::render("", &rqchart::Target::default()).unwrap().topology);
        let volume = Resource::Volume { has_backup: false };
        let Limit { resource, setting, database_bytes, .. } = capacity.lowest().unwrap();
        assert_eq!((*resource, setting.as_str()), (volume, volume.setting()));
        assert!(capacity.limits.contains(&Limit::new(volume, 10 << 30)));
        assert_eq!(*database_bytes, volume.largest_database(10 << 30));
        assert!(volume.size_for(1 << 30) > volume.copies() << 30 && volume.largest_in(1 << 30, 0) > 0);
        let needed: Vec<(&str, String)> = capacity.settings_for(2 * database_bytes);
        assert_eq!(needed[0].0, "/storage/size");
    }
}

#[test]
fn the_longest_gap_of_a_schedule_keeps_its_paths() {
    assert_eq!(manifest::schedule::longest_gap("@hourly"), Some(60));
    assert_eq!(rqchart::schedule::longest_gap("*/25 * * * *"), Some(25));
}
