//! Names don't matter: with other names, findings, plans and problems differ only in these names.

use std::collections::BTreeSet;

use proptest::prelude::Strategy as _;
use proptest::sample::select;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use rqchart::internal::connect;
use rqchart::internal::connect::backup_test;
use rqchart::plan::{Plan, Sources, plan};
use rqchart::values::Layer;
use rqchart::{Manifest, Renderer, Target};
use rqchart_live::Desired;
use rqchart_tests::sample::sample;
use serde_json::json;

use crate::person::{Person, in_namespace};

const VALUES: &str = include_str!("names.yaml");

/// The words of `names.yaml`, each with names that could mislead. `@` is the name of the voters. Two objects never get the same name.
const CHOICES: &[(&str, &[&str])] = &[
    ("xxproduct", &["rqlite", "shop"]),
    ("xxaccount", &["sql", "web"]),
    ("xxclient", &["sql", "web", "a-scripts"]),
    ("xxreads", &["read", "a-client"]),
    ("xxidentity", &["@", "@-readers"]),
    ("xxconfig", &["@-backup", "@-cdc", "@-metrics", "@-dashboard", "web-scripts", "@-cache-scripts"]),
    ("xxfile", &["start.sh", "init.sh", "backup.json", "cdc.json", "cluster.env", "config.yml"]),
    ("xxsecret", &["@-auth", "@-client-tls"]),
    ("xxkey", &["probe-password", "users.json", "member-password", "ca.crt"]),
    ("xxclaim", &["@-backup", "@"]),
    ("xxservice", &["@-client", "@", "@-readers", "@-0"]),
    ("xxingress", &["@", "@-client"]),
    ("xxscaler", &["@-readers", "@"]),
    ("xxweb", &["@", "@-prune", "@-readers"]),
    ("xxcontainer", &["rqlite", "backup", "upload", "metrics"]),
    ("xximage", &["rqlite-shop", "shop"]),
    ("xxmount", &["scripts", "scripts", "backup", "init-sql"]),
    ("xxvault", &["auth", "client-tls", "remote"]),
    ("xxdisk", &["data", "backups"]),
    ("xxcron", &["@-backup", "@"]),
    ("xxhook", &["@-backup", "@"]),
    ("xxcache", &["a", "@-cache"]),
];
const RELEASE_CHOICES: &[(&str, &[&str])] = &[
    ("xxrelease", &["shop-client", "rqlite"]),
    ("xxspace", &["sql", "db-scripts"]),
    ("xxheadless", &["peers-client", "peers"]),
    ("xxfull", &["db-client", "db-scripts", "db-readers", "db-backup"]),
];
/// The mocks of the pods know only these.
const MOCK_RELEASE: [(&str, &str); 4] =
    [("xxrelease", "rqdb"), ("xxspace", "default"), ("xxheadless", "rqdb-headless"), ("xxfull", "rqdb")];

/// The version of the application and a flag, for each change from version 1.
const CHANGES: [(&str, &str); 6] = [
    ("2", r#"revision="a""#),
    ("2", "replicas=3"),
    ("1", "extraObjects=[]"),
    ("1", r#"services.client.annotations.inject="a""#),
    ("1", "services.client.port=80"),
    ("1", "replicas=5"),
];

/// Pairs of a word and its name.
#[derive(Debug, Default)]
struct Names(Vec<(&'static str, &'static str)>);

impl Names {
    fn choose(choices: &[(&'static str, &'static [&'static str])], random: &mut TestRunner) -> Self {
        Self(choices.iter().map(|(word, names)| (*word, select(*names).new_tree(random).unwrap().current())).collect())
    }

    fn fill(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, (word, name)| text.replace(word, &name.replace('@', "xxfull")))
    }

    fn render(&self, values: &str, version: &str, flag: &str) -> Desired {
        let text = self.fill(values).replace("VERSION", version);
        let target = Target::new(self.fill("xxrelease"), self.fill("xxspace"));
        let layers = [Layer::File { name: "values.yaml", text: text.as_bytes() }, Layer::SetJson(flag)];
        Desired::render(&Renderer::built_in(), &target, &layers).unwrap_or_else(|error| panic!("{self:?}: {error}"))
    }

    /// Compares lines with those for the words of `names.yaml`. Lists can be sorted by name, so the order in a line doesn't count.
    fn assert_same(&self, plain: &[String], renamed: &[String]) {
        let words = |line: &str| line.split([' ', ',', '.']).map(str::to_owned).collect::<BTreeSet<_>>();
        for (plain, renamed) in plain.iter().map(|line| self.fill(line)).zip(renamed) {
            assert!(words(&plain) == words(renamed), "{self:?}\nexpected: {plain}\n   found: {renamed}");
        }
        assert_eq!(plain.len(), renamed.len(), "{self:?}");
    }
}

fn describe(plan: &Plan) -> Vec<String> {
    let consequences = plan.consequences.iter().map(|it| format!("{} {:?} {}", it.id, it.object, it.message));
    let steps = plan.steps.iter().map(|step| step.text.clone());
    consequences.chain(steps).chain([format!("{}, {} restarts", plan.verdict, plan.restarts.len())]).collect()
}

fn offline(names: &Names) -> Vec<String> {
    let all = |desired: &Desired| -> Vec<Manifest> { [desired.objects(), desired.hooks()].concat() };
    let first = names.render(VALUES, "1", "replicas=3");
    let mut lines: Vec<_> = first.warnings().iter().map(|it| format!("{} {}", it.code, it.message)).collect();
    lines.extend(connect::address(first.objects()));
    lines.extend(backup_test(first.objects()));
    let workloads: Vec<_> = all(&first).into_iter().filter(|it| it.is_extra() && it.pod_template().is_some()).collect();
    lines.extend(
        rqchart::internal::requirements::find(&workloads).iter().map(|it| format!("{} {:?}", it.kind, it.keys)),
    );
    lines.extend(describe(&plan(&[], &all(&first), &Sources::default())));
    for (version, flag) in CHANGES {
        lines.extend(describe(&plan(&all(&first), &all(&names.render(VALUES, version, flag)), &Sources::default())));
    }
    lines
}

async fn problems(person: &Person) -> impl Iterator<Item = String> {
    person.problems().await.into_iter().map(|it| format!("{:?} {} {} {}", it.id, it.is_error, it.message, it.next))
}

fn in_cluster(names: &Names) -> Vec<String> {
    let values = VALUES.split_once("  # The API server in memory").unwrap().0;
    let mut lines = Vec::new();
    in_namespace(async |server, person| {
        let first = names.render(values, "1", "replicas=3");
        Box::pin(person.cluster.deploy(&first, &person.options("--allow no-password"))).await.unwrap();
        let decide = async |desired: &Desired| {
            let change = Box::pin(person.cluster.prepare_apply(desired, &person.options("--atomic"))).await.unwrap();
            [
                describe(&change.plan),
                change.warnings.clone(),
                change.obstacles.iter().map(ToString::to_string).collect(),
            ]
            .concat()
        };
        for (version, flag) in CHANGES {
            lines.extend(decide(&names.render(values, version, flag)).await);
        }
        lines.extend(problems(person).await);

        server.patch(&names.fill("services/xxclient"), json!({ "spec": { "selector": { "app": "none" } } }));
        for object in ["services/xxservice", "configmaps/xxconfig", "ingresses/xxingress", "cronjobs/xxcron"] {
            server.delete(&names.fill(object));
        }
        lines.extend(problems(person).await);
        lines.extend(decide(&first).await);
        let deletion = Box::pin(person.cluster.prepare_delete("rqdb", false)).await.unwrap();
        lines.extend([deletion.deleted.join(" "), deletion.kept.join(" ")]);
    });
    lines
}

fn assert_has(lines: &[String], texts: &[&str]) {
    for text in texts {
        assert!(lines.iter().any(|line| line.contains(text)), "{text} is missing:\n{}", lines.join("\n"));
    }
}

#[test]
fn findings_and_plans_are_the_same_with_other_names() {
    let plain = offline(&Names::default());
    assert_has(&plain, &["Check that Service/xxclient answers", "object-kept", "Deployment xxweb can't reach"]);
    let mut random = TestRunner::deterministic();
    for _ in sample(0..16) {
        let names = Names::choose(&[CHOICES, RELEASE_CHOICES].concat(), &mut random);
        names.assert_same(&plain, &offline(&names));
    }
}

#[test]
fn steps_and_problems_are_the_same_with_other_names() {
    let plain = in_cluster(&Names(MOCK_RELEASE.into()));
    assert_has(
        &plain,
        &["Wait for Deployment/xxweb", "ObjectChanged true Service/xxclient", "ObjectMissing false Service/xxservice"],
    );
    let mut random = TestRunner::deterministic();
    for _ in sample(0..6) {
        let mut names = Names::choose(CHOICES, &mut random);
        names.0.extend(MOCK_RELEASE);
        names.assert_same(&plain, &in_cluster(&names));
    }
}
