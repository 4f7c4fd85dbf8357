// Errands from start to end: a new cluster, a change of a running one, and a link that shows a failure.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe } from "node:test";
import { answer, asRunning, contentOf, paste, render, run } from "./clusters.mjs";
import {
  checked, DEVICES, downloadBy, eventually, EXAMPLES, expectCount, expectFits, expectFocus, expectNoBarriers, expectTab, expectText, expectValue,
  expectValues, findings, importValues, linked, open, replicas, RQCHART, screenshot, show, showHalf, skipWithoutProgram, stored, test, useBrowser,
} from "./page.mjs";

useBrowser();

const HTTPS = "tls: { client: { secretName: tls } }\n";
const PROTECTED = "auth: { existingSecret: users }\nbackup: { scheduled: { schedule: 0 2 * * *, volume: { size: 1Gi } } }\n";
const expectSteps = (page, titles) =>
  eventually(async () => assert.deepEqual(await page.locator(".checklist > li > h2").allTextContents(), titles));
async function typeRelease(page, name) {
  const field = page.getByLabel("Release name");
  if (!(await field.isVisible())) await page.getByRole("button", { name: "More", exact: true }).click();
  await field.fill("");
  await field.pressSequentially(name);
  await checked(page);
}

for (const [place, device] of Object.entries(DEVICES)) {
  describe(`on a ${place}`, { concurrency: false }, () => {
    test("a developer gets a cluster with a password, backups in S3 and access from a laptop", async (page) => {
      await answer(page, "Yes");
      await answer(page, "To S3");
      await page.getByText("1 sample value to replace").waitFor();
      await page.getByLabel("Bucket", { exact: true }).fill("company-backups");
      await answer(page, "On my laptop");
      await checked(page);
      await expectNoBarriers(page);
      await screenshot(page, `start-${place}`);
      await typeRelease(page, "shop");
      await page.getByRole("button", { name: "Next: install it" }).click();
      await page.getByRole("button", { name: "Download shop-users.yaml" }).waitFor();
      await expectFocus(page.locator("#result-panel"));
      assert.ok(await page.getByRole("tablist", { name: "Result" }).evaluate((tabs) => tabs.scrollWidth === tabs.clientWidth));
      await page.getByText("the permissions query, execute and status").waitFor();
      await expectText(page.locator(".checklist > li", { hasText: "Apply the manifests" }), /kubectl apply -f shop\.yaml/);
      await expectSteps(page, [
        "Create what the cluster needs", "Create the users", "Download both files", "Apply the manifests, and wait for the pods", "Connect",
        "Test the backup", "Connect your application",
      ]);
      await expectNoBarriers(page);
      await expectFits(page, "Install");
      await screenshot(page, `checklist-${place}`);

      // The keys for S3 are typed into a terminal, and not here.
      await expectText(page.getByRole("region", { name: "Create the Secret shop-s3" }), /^for key in access-key-id secret-access-key; do/);
      await expectCount(page.locator(".secret-fields input"), 4);
      await page.getByRole("button", { name: "Copy: Application’s password" }).click();
      await page.getByText("Copied").waitFor();
      const password = await page.evaluate(() => navigator.clipboard.readText());
      assert.match(password, /^[0-9a-f]{40}$/);
      const secret = (await contentOf(await downloadBy(page, "Download shop-users.yaml"))).toString();
      assert.ok(secret.includes("name: shop-users") && secret.includes(password) && secret.includes("user.admin.password"));
      // The application reads keys that this Secret has.
      const env = await page.getByRole("region", { name: "Add this to the container" }).textContent();
      assert.deepEqual([...env.matchAll(/key: (.*)/g)].map(([, key]) => secret.includes(`\n  ${key}: `)), [true, true, true]);

      const values = (await contentOf(await downloadBy(page, "Download values.yaml"))).toString();
      for (const part of ["bucket: company-backups", "existingSecret: shop-users", "name: shop-s3", "folder: shop"]) assert.ok(values.includes(part), values);
      assert.ok((await contentOf(await downloadBy(page, "Download shop.yaml"))).equals(render("shop", values)));
      await expectCount(page.getByText("Downloaded.", { exact: true }), 3);
      await expectText(page.locator(".address"), /http:\/\/localhost:4001/);
      await page.getByRole("tab", { name: "Python" }).click();
      await expectText(page.getByRole("region", { name: "Python" }), /http:\/\/localhost:4001/);
      await page.getByText("create job shop-backup-test --from=cronjob/shop-backup").scrollIntoViewIfNeeded();
      await screenshot(page, `checklist-end-${place}`);
      const kept = await page.evaluate(() => JSON.stringify([localStorage, sessionStorage, history.state]));
      assert.ok(!kept.includes(password));

      // After a reload the page doesn't know the password, and says so.
      await linked(page);
      await page.reload();
      await page.getByText("You downloaded shop-users.yaml earlier").waitFor();
      await expectCount(page.locator(".secret-fields input"), 0);
      await expectText(page.locator(".address"), /localhost/);
      await page.getByRole("button", { name: "Make new passwords" }).click();
      await page.getByText("These passwords are new").waitFor();
      await page.getByLabel("Application’s password", { exact: true }).fill("secret");
      await page.getByText("This password is easy to guess").waitFor();
    }, { ...device, isNew: true, skip: skipWithoutProgram });

    test("a production cluster with encrypted backups, TLS and monitoring is made, pasted, enlarged and paused", async (page) => {
      const turnOn = (name) => page.getByRole("switch", { name }).check();
      await answer(page, "Yes");
      await answer(page, "To Azure");
      await page.getByText("1 sample value to replace").waitFor();
      await page.getByLabel("Storage account", { exact: true }).fill("company");
      await turnOn("Encrypt the backups");
      await turnOn("TLS for clients");
      await page.getByLabel("ClusterIssuer of cert-manager, for clients", { exact: true }).fill("internal");
      await turnOn("TLS between pods");
      await turnOn("Monitoring");
      for (const example of ["monitoring", "prometheus"]) await page.getByPlaceholder(example, { exact: true }).waitFor();
      await page.getByLabel("Helm release of kube-prometheus-stack", { exact: true }).fill("stack");
      await findings(page).getByText("No problems found").waitFor();
      await expectNoBarriers(page);
      await screenshot(page, `features-${place}`);
      await showHalf(page, "Result");
      await show(page, "Diagram");
      await expectCount(page.locator(".overview .risk"), 0);
      await expectText(page.locator(".overview"), /HTTPS.*TLS between.*azureblob.*encrypted.*alerts/s);
      await expectText(page.locator(".drawing"), /Encrypted.*TLS between pods.*Monitoring/s);
      await expectNoBarriers(page);
      await screenshot(page, `receipt-${place}`);
      const manifests = await contentOf(await downloadBy(page, "Download"));
      assert.equal(manifests.toString().match(/release: stack$/gm).length, 2);
      await page.getByText("kubectl get secret rqlite-client-tls").waitFor();

      const { page: other, close, problems } = await open({ ...device, isNew: true });
      await paste(other, `${asRunning(manifests)}# rqchart: all kinds were read\n`);
      await other.getByText("Nothing changes.").waitFor();
      await expectCount(other.locator(".running .banner"), 0);
      await showHalf(other, "Settings");
      for (const name of ["Encrypt the", "TLS for", "TLS between", "Monitoring"]) await other.getByRole("switch", { name, checked: true }).waitFor();
      await other.getByLabel("Disk for each pod").fill("20Gi");
      await other.getByRole("switch", { name: "Pause" }).check();
      await checked(other);
      await screenshot(other, `running-start-${place}`);
      await showHalf(other, "Result");
      await expectText(other.locator('.plan[aria-busy="false"] .outcome'), /^Needs steps.*grows from 10Gi to 20Gi.*all pods are deleted/s);
      await show(other, "Diagram");
      await expectText(other.locator(".drawing"), /Stopped.*Backups are paused/s);
      await expectNoBarriers(other);
      await screenshot(other, `paused-${place}`);
      assert.deepEqual(problems, []);
      await close();
    }, { ...device, isNew: true });

    test("a SQLite file gets sizes for its data, and the command that brings it in", async (page) => {
      const todo = page.getByRole("region", { name: "Not ready to apply" });
      await answer(page, "A SQLite file");
      await answer(page, "To a volume");
      await showHalf(page, "Result");
      await show(page, "Diagram");
      await expectText(page.locator(".capacity"), /may grow to 1\.1 GB.*backup\.scheduled\.volume\.size.*Database.*Snapshot.*Log.*Room for repairs/);
      await expectNoBarriers(page);
      await screenshot(page, `unfinished-${place}`);
      for (const [task, label, text] of [["Enter the size", "Size of the database", "300"], ["Fill in: Path", "Path of the SQLite file", "my app.db"]]) {
        await showHalf(page, "Result");
        await todo.getByRole("button", { name: task }).click();
        await expectFocus(page.getByLabel(label));
        await page.keyboard.type(text);
      }
      await expectText(page.locator(".proposed"), /Set for 300 MB:.*disk: 5Gi.*backups: 7Gi.*requests: 2Gi.*together: 22Gi/);
      await screenshot(page, `data-${place}`);
      await page.getByRole("button", { name: "Next: install it" }).click();
      await page.getByText("rqchart restore rqlite --namespace default --from 'my app.db'").waitFor();
      await expectCount(todo, 0);
      await show(page, "Manifests");
      await page.getByRole("tab", { name: "Overview" }).click();
      await expectText(page.locator(".objects li", { hasText: "StatefulSet rqlite" }), /Runs the pods.*replicas.*formation/);
      await expectNoBarriers(page);
      await expectFits(page, "Manifests");
      await screenshot(page, `objects-${place}`);
    }, { ...device, isNew: true });

    test("two replicas are shared as a link that shows the failing scenario", async (page) => {
      await replicas(page).fill("2");
      await page.locator('[data-path="/replicas"]').getByRole("button", { name: "Watch it happen" }).click();
      await page.locator(".simulate .outcome.error").waitFor();
      await page.getByRole("button", { name: "Share" }).click();
      const { search, hash, href } = new URL(await page.getByRole("textbox", { name: "Link" }).inputValue());
      assert.equal(search, "?view=simulate,disk-lost");
      const other = await open({ ...device, isReady: false });
      await other.page.goto(href);
      await other.page.locator(".simulate .outcome.error").getByText("The cluster has no leader").waitFor();
      await other.page.getByText("Writes don’t resume.").waitFor();
      await expectValue(other.page.getByRole("combobox", { name: "Scenario" }), "disk-lost");
      await other.page.getByText("12 of 20 scenarios end badly").waitFor();
      await expectNoBarriers(other.page);
      await screenshot(other.page, `shared-${place}`);
      assert.deepEqual(other.problems, []);
      await other.close();
      for (const link of [href, hash.slice(1)]) {
        const printed = execFileSync(RQCHART, ["template", "--from-link", link], { stdio: ["ignore", "pipe", "ignore"] });
        assert.ok(printed.equals(render("rqlite", "replicas: 2")), link);
      }
    }, { ...device, skip: skipWithoutProgram });
  });
}

test("Install has only the steps of the chosen tool, and a link keeps the tool and the step that brings the data", async (page) => {
  await answer(page, "A SQLite file");
  await page.getByLabel("Path of the SQLite file").fill("private.db");
  await show(page, "Install");
  const signs = { rqchart: "rqchart apply", kubectl: "kubectl apply -f", Helm: "helm install", "Argo CD": "ServerSideApply", Flux: "kind: GitRepository" };
  for (const [tool, sign] of Object.entries(signs)) {
    await page.getByRole("radio", { name: tool, exact: true }).check();
    await expectText(page.locator(".checklist"), new RegExp(sign));
    const text = await page.locator(".install").textContent();
    assert.deepEqual(Object.values(signs).filter((one) => text.includes(one)), [sign]);
  }
  await expectText(page.locator(".install mark"), /git\.example\.com/);
  await page.waitForURL(/&data=file&tool=flux#v=1/);
  assert.ok(!page.url().includes("private"));
  assert.ok(run("template", "--from-link", page.url()).equals(render("rqlite", "formation: parallel")));

  const other = await open({ isReady: false });
  for (const load of [() => other.page.goto(page.url()), () => other.page.reload()]) {
    await load();
    await expectText(other.page.locator(".checklist > li", { hasText: "Bring in your database" }), /flux suspend.*rqchart restore/);
    await other.page.getByRole("button", { name: "Fill in: Path" }).waitFor();
  }
  assert.deepEqual(other.problems, []);
  await other.close();
}, { isNew: true, skip: skipWithoutProgram });

test("answers that expose the database begin with HTTPS and a password, and Install has their address", async (page) => {
  await answer(page, "by IP address");
  await expectValue(page.getByLabel("Addresses that may connect 1", { exact: true }), "192.0.2.0/24");
  await expectValue(page.getByLabel("Secret with the certificate for HTTPS", { exact: true }), "rqlite-tls");
  await expectText(findings(page).getByRole("status"), /^Not ready to apply 1 sample value to replace$/);
  await show(page, "Install");
  await page.getByText("status.loadBalancer.ingress").waitFor();
  await answer(page, "by host name");
  await page.getByLabel("Host name", { exact: true }).fill("db.company.test");
  await expectText(page.locator(".address"), /https:\/\/db\.company\.test$/);
  await page.getByText("kubectl create secret tls rqlite-ingress-tls").waitFor();
  await answer(page, "In this cluster");
  await expectText(page.locator(".address"), /http:\/\/rqlite-client\.default\.svc:4001$/);
  await expectValues(page, /^formation: parallel\s+auth:\s+existingSecret: rqlite-users\s*$/);
}, { isNew: true });

test("Install has the command for generated Secrets, unless rqchart apply creates them", async (page) => {
  await importValues(page, readFileSync(`${EXAMPLES}/production.yaml`, "utf8"));
  await show(page, "Install");
  const commands = page.getByRole("region", { name: "Generate the Secrets" });
  for (const tool of ["Helm", "Argo CD", "Flux", "kubectl"]) {
    await page.getByRole("radio", { name: tool, exact: true }).check();
    await expectText(commands, /^(rqchart secrets rqlite -n default .* \| kubectl create -f -\n){2}$/);
    await expectText(findings(page).locator(".readiness"), /^Ready to apply once 2 Secrets exist$/);
  }
  await expectCount(page.locator(".secret-fields"), 0);
  await expectNoBarriers(page);
  await expectFits(page, "Install");
  await screenshot(page, "generated-kubectl");
  // The application reads keys that these Secrets have.
  const lines = (await commands.textContent()).trim().split("\n");
  const secrets = lines.map((line) => run(...line.split(" | ")[0].replaceAll("'", "").split(" ").slice(1))).join("");
  const env = await page.getByRole("region", { name: "Add this to the container" }).textContent();
  assert.deepEqual([...env.matchAll(/key: (.*)/g)].map(([, key]) => secrets.includes(`\n  ${key}: `)), [true, true, true]);
  assert.ok(secrets.includes("name: rqlite-node-cert"));

  await page.getByRole("radio", { name: "rqchart", exact: true }).check();
  await expectSteps(page, ["Download your values", "Install the release, and wait for the pods", "Connect", "Test the backup", "Connect your application"]);
  await page.getByText("It also creates the Secrets rqlite-users and rqlite-node-cert").waitFor();
  await expectText(findings(page).locator(".readiness"), /^Ready to apply$/);
  await screenshot(page, "generated-rqchart");
}, { isNew: true, skip: skipWithoutProgram });

test("a running cluster gets one command for a new generated Secret, in the steps of its plan", async (page) => {
  await paste(page, asRunning(render("prod", PROTECTED, "--namespace", "data")));
  await page.getByText("Nothing changes.").waitFor();
  await page.getByRole("switch", { name: "TLS between pods" }).check();
  await page.getByText("It also creates the Secret prod-node-cert").waitFor();
  await page.getByRole("radio", { name: "kubectl", exact: true }).check();
  await eventually(async () => assert.equal((await page.locator(".checklist").textContent()).match(/rqchart secrets prod/g)?.length, 1));
}, { isNew: true, skip: skipWithoutProgram });

test("the steps for rqchart apply ask about a password until the values have the answer", async (page) => {
  const step = page.getByRole("heading", { name: "Decide whether clients need a password" });
  await show(page, "Install");
  await page.getByRole("radio", { name: "rqchart", exact: true }).check();
  await step.waitFor();
  await expectNoBarriers(page);
  await screenshot(page, "password-step");
  for (const [choice, line] of [
    [page.getByRole("group", { name: "Do clients need a password?" }).getByRole("radio", { name: "No" }), "openTo: namespace"],
    [page.getByRole("button", { name: "No password, only for its namespace" }), "openTo: namespace"],
    [page.getByRole("button", { name: "Require a password" }), "generate: true"],
  ]) {
    await choice.click();
    await expectCount(step, 0);
    await expectValues(page, `formation: parallel\nauth:\n  ${line}\n`);
    await page.getByRole("button", { name: "Undo" }).click();
    await step.waitFor();
  }
}, { isNew: true });

test("a new cluster has the parallel formation from the first preview", async (page) => {
  await page.getByRole("radio", { name: "3 pods", checked: true }).waitFor();
  await show(page, "Manifests");
  await page.getByText("podManagementPolicy: Parallel").waitFor();
  await expectValues(page, /^formation: parallel\s*$/);
}, { isNew: true });

test("the first screen says where the values stay, and has its links and Next in view", async (page) => {
  const parts = [page.getByText("Everything stays in your browser."), ...["Source", "Manual", "rqlite"].map((name) => page.getByRole("link", { name, exact: true }))];
  const expectInView = async (locator) => {
    const { y, height } = await locator.boundingBox();
    assert.ok(y >= 0 && y + height <= page.viewportSize().height, String(locator));
  };
  for (const part of [...parts, page.getByRole("button", { name: "Next: install it" })]) await expectInView(part);
  await page.setViewportSize(DEVICES.phone.viewport);
  for (const part of parts) await expectInView(part);
}, { isNew: true, viewport: { width: 1400, height: 900 } });

test("the quick start says what is set if no answer fits, and leads there", async (page) => {
  await importValues(page, "backup: { scheduled: { schedule: 0 * * * *, remote: { type: b2, path: copies, secretName: keys } } }\n");
  const question = page.getByRole("group", { name: "Do you want backups?" });
  await question.getByText("Your settings are none of these.").waitFor();
  await expectCount(question.getByRole("radio", { checked: true }), 0);
  await question.getByRole("button", { name: "to copies (b2)" }).click();
  await expectTab(page, "All settings");
  await page.locator('[data-path^="/backup/scheduled/remote"]').first().waitFor();
}, { isNew: true });

test("SQL for the first start is written with its lines, and its field stays while it is empty", async (page) => {
  await page.getByRole("switch", { name: "SQL for the first start" }).check();
  const field = page.getByLabel("Statements", { exact: true });
  await field.fill("");
  await checked(page);
  await field.fill("CREATE TABLE a (b);\nINSERT INTO a VALUES (1);");
  await expectValues(page, /^initSql:\n {2}text: \|-?\n {4}CREATE TABLE a \(b\);\n {4}INSERT/m);
}, { isNew: true });

test("a required field stays while it is empty, and a switch gets its input back", async (page) => {
  for (const name of ["Monitoring", "TLS for clients"]) await page.getByRole("switch", { name }).check();
  await answer(page, "From my Secret");
  for (const [name, label] of [["Monitoring", "Namespace of Prometheus"], ["TLS for clients", "Secret with the certificate for HTTPS"]]) {
    const field = page.getByLabel(label, { exact: true });
    await field.fill("");
    await page.getByRole("button", { name: `Fill in: ${label}` }).click();
    await expectFocus(field);
    await screenshot(page, "required");
    await field.fill("mine");
    for (const isOn of [false, true]) await page.getByRole("switch", { name }).setChecked(isOn);
    await expectValue(field, "mine");
  }
  await expectCount(page.locator(".unfinished"), 0);
  await expectValues(page, /client:\s+secretName: mine\s*$/);
}, { isNew: true });

test("a link keeps its formation in the quick start", async (page) => {
  await show(page, "Quick start");
  await answer(page, "5 pods");
  await expectValues(page, /^replicas: 5\s*$/);
}, { hash: "#v=1" });

for (const isPastedFirst of [true, false]) {
  test(`a cluster that is pasted ${isPastedFirst ? "before" : "after"} an answer keeps its formation`, async (page) => {
    if (!isPastedFirst) await answer(page, "5 pods");
    await checked(page);
    await page.evaluate(() => document.activeElement?.blur());
    await paste(page, asRunning(render("prod", "", "--namespace", "data")));
    await page.getByText("the release prod in the namespace data").waitFor();
    await answer(page, "5 pods");
    await expectValues(page, /^(?!.*formation).*replicas: 5/s);
  }, { isNew: true, skip: skipWithoutProgram });
}

test("the name of an imported Secret doesn't follow the release", async (page) => {
  await importValues(page, "auth:\n  existingSecret: rqlite-users\n");
  await typeRelease(page, "shop");
  await expectValues(page, "auth:\n  existingSecret: rqlite-users\n");
}, { isNew: true });

test("Install says when a download is out of date, and why one is disabled", async (page) => {
  await downloadBy(page, "Download");
  await expectTab(page, "Install");
  await page.getByText("Downloaded.", { exact: true }).waitFor();
  await replicas(page).fill("5");
  await page.getByText("Changed since the download").waitFor();
  await replicas(page).fill("x");
  await page.locator(".file-button", { has: page.locator("button:disabled"), hasText: "Fix the errors" }).waitFor();
  await expectSteps(page, ["Download both files"]);
});

test("the diagram says what the user gets, and which risks remain", async (page) => {
  await show(page, "Diagram");
  const risks = page.locator(".overview .risk");
  await page.getByText("copied to 3 pods. It keeps working if 1 of them fails.").waitFor();
  assert.deepEqual((await risks.allTextContents()).map((text) => text.split(":")[0]), ["No password", "No backups"]);
  assert.ok(!(await page.getByText("Tolerated failures").isVisible()));
  await importValues(page, PROTECTED);
  await risks.getByText("No HTTPS").waitFor();
  await importValues(page, PROTECTED + HTTPS);
  await expectCount(risks, 0);
  await importValues(page, `${PROTECTED}${HTTPS}replicas: 2\nstorage: { ephemeral: true }\n`);
  await expectCount(risks, 2);
  await importValues(page, PROTECTED.replace("existingSecret: users", "anonymous: [all], probePassword: probe-4f7c2a91d0, memberPassword: member-b83e5d17c6, backupPassword: backup-09ac61fe72").replace("volume:", "suspend: true, volume:"));
  await risks.getByText("without a password").waitFor();
  await risks.getByText("paused").waitFor();
}, { isNew: true });

test("a paused release promises neither a working database nor backups", async (page) => {
  await importValues(page, `${PROTECTED}paused: true\nreaders: { replicas: 2 }\n`);
  await show(page, "Diagram");
  await page.getByText("The readers are stopped, too.").waitFor();
  const risks = page.locator(".overview .risk");
  await expectCount(risks, 3);
  assert.match((await risks.allTextContents()).join("\n"), /^The release is paused.*\nNo HTTPS.*\nBackups to .* are paused\.$/);
  await show(page, "Install");
  await page.locator(".install .banner", { hasText: "no pod runs" }).waitFor();
  await expectSteps(page, ["Create the users", "Download both files", "Apply the manifests, and wait for the pods"]);
}, { isNew: true });

test("a pasted cluster replaces the user's own values only on request", async (page) => {
  await importValues(page, "replicas: 5\n");
  await paste(page, asRunning(render("prod", PROTECTED, "--namespace", "data")));
  await page.getByText("This is the release prod in the namespace data").waitFor();
  await page.locator(".outcome li:first-child.lost").waitFor();
  await expectNoBarriers(page);
  await screenshot(page, "lost-protection");
  await page.getByRole("button", { name: "Start from the cluster’s settings" }).click();
  await page.getByText("Nothing changes.").waitFor();
}, { isNew: true, skip: skipWithoutProgram });

test("half of a running cluster is refused with the command for the rest", async (page) => {
  const documents = asRunning(render("prod", "", "--namespace", "data")).split("---\n");
  await paste(page, documents.filter((document) => !document.includes("kind: StatefulSet")).join("---\n"));
  await page.getByText("kubectl get -n data statefulset/prod").waitFor();
  await paste(page, documents.join("---\n").slice(0, 9000));
  await page.getByText("No plan:").waitFor();
}, { isNew: true, skip: skipWithoutProgram });

test("the keyboard alone reaches the download in less than 40 keys", async (page) => {
  let keys = 0;
  const press = async (key) => {
    keys += 1;
    await page.keyboard.press(key);
  };
  const focused = () => page.evaluate(() => {
    const element = document.activeElement;
    return element?.labels?.[0]?.title ?? element?.textContent ?? "";
  });
  const tabTo = async (text, key = "Tab") => {
    do await press(key);
    while (!(await focused()).includes(text));
  };
  await tabTo("Only pods of the same namespace");
  await press("ArrowRight");
  await tabTo("A mistaken DELETE");
  await press("ArrowRight");
  await press("ArrowRight");
  await checked(page);
  const waiting = page.waitForEvent("download");
  await tabTo("Download", "Shift+Tab");
  await press("Enter");
  const text = (await contentOf(await waiting)).toString();
  assert.ok(text.includes("kind: CronJob") && text.includes("secretName: rqlite-users"));
  assert.ok(keys < 40, `${keys} keys`);
}, { isNew: true });

test("values that are pasted outside of fields are imported", async (page) => {
  await paste(page, "replicas: 5\n");
  await page.getByText("pasted text was imported").waitFor();
  await linked(page);
  assert.equal((await stored(page, "document")).text, "replicas: 5\n");
}, { isNew: true });
