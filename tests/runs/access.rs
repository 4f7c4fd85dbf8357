//! Who gets into a new release, and when its Secrets are generated and deleted.

use serde_json::Value;

use crate::person::in_namespace;
use crate::server::Server;

const UNSAID: &str = "apply --set auth.openTo=null";
const GENERATED: &str = "apply --set auth.openTo=null,auth.generate=true,tls.node.generate=true";

fn secrets(server: &Server) -> [Option<Value>; 2] {
    ["rqdb-users", "rqdb-node-cert"].map(|name| server.get("secrets", name)?.get("stringData").cloned())
}

#[test]
fn only_a_first_install_without_a_password_needs_consent() {
    in_namespace(async |server, person| {
        person.fails(UNSAID, "[no-password]").await;
        let anonymous =
            format!("{UNSAID},auth.probePassword=p,auth.memberPassword=m,auth.backupPassword=b,auth.anonymous[0]");
        person.fails(&format!("{anonymous}=query"), "gives everybody the permission query").await;
        assert_eq!(server.list("statefulsets").len(), 0);

        person.ok(&format!("{UNSAID} --allow no-password")).await;
        person.ok(&format!("{UNSAID},revision=a")).await;
        person.ok("delete").await;
        person.ok(UNSAID).await;
        person.ok("delete --delete-volumes").await;
        person.fails(UNSAID, "[no-password]").await;
        person.ok("apply").await;
    });
}

#[test]
fn clients_are_locked_out_only_with_consent_or_by_a_rollback() {
    in_namespace(async |_, person| {
        person.ok("apply --set auth.openTo=all").await;
        person.fails(UNSAID, "[locked-out]").await;
        person.ok(&format!("{UNSAID} --allow locked-out")).await;
        person.ok("apply --set auth.openTo=all --allow network-policy-removed").await;
        person.ok("rollback").await;
    });
}

#[test]
fn secrets_are_generated_once_and_live_as_long_as_the_claims() {
    in_namespace(async |server, person| {
        person.ok(GENERATED).await;
        let first = secrets(server);
        assert!(first.iter().all(Option::is_some));
        let revision = person.cluster.history("rqdb").await.unwrap().remove(0);
        assert!(revision.objects().iter().all(|object| object.kind != "Secret"));
        for line in [&format!("{GENERATED},revision=a"), "rollback", "delete", GENERATED, "delete"] {
            person.ok(line).await;
            assert_eq!(secrets(server), first, "{line}");
        }
        person.ok("delete --delete-volumes").await;
        assert_eq!(secrets(server), [None, None]);
        person.ok(GENERATED).await;
        assert!(secrets(server).iter().zip(&first).all(|(new, old)| new.is_some() && new != old));
    });
}

#[test]
fn a_lost_secret_is_not_replaced() {
    in_namespace(async |server, person| {
        person.ok(GENERATED).await;
        server.delete("secrets/rqdb-node-cert");
        person.fails(GENERATED, "rqchart secrets rqdb -n default --set tls.node.generate=true -o -").await;
        person.ok("delete").await;
        person.fails(GENERATED, "the kept PVCs has used it").await;
        assert_eq!(secrets(server)[1], None);
    });
}

#[test]
fn claims_that_have_used_no_secret_get_new_ones() {
    in_namespace(async |server, person| {
        for line in ["apply", "delete", GENERATED] {
            person.ok(line).await;
        }
        assert!(secrets(server).iter().all(Option::is_some));
    });
}

#[test]
fn a_release_without_claims_takes_its_secrets_along() {
    in_namespace(async |server, person| {
        person.ok(&format!("{GENERATED},storage.ephemeral=true")).await;
        person.ok("delete").await;
        assert_eq!(secrets(server), [None, None]);
    });
}
