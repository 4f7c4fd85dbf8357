// Errands with a cluster that exists: one of this chart is changed, and one of the official Helm chart is converted.
import assert from "node:assert/strict";
import { describe } from "node:test";
import { answer, asRunning, contentOf, fileWith, paste, render, run } from "./clusters.mjs";
import {
  checked, confirmRunning, DEVICES, downloadBy, dropFile, eventually, expectCount, expectFits, expectNoBarriers, expectText, expectValue, expectValues, importValues,
  linked, open, screenshot, show, showHalf, skipWithoutProgram, stored, test, useBrowser,
} from "./page.mjs";

useBrowser();

const RUNNING = "auth: { existingSecret: people }\nbackup: { scheduled: { schedule: 0 3 * * * } }\n";
const APPLY = "rqchart apply prod --namespace data --values values.yaml";
const OFFICIAL = `replicaCount: 5
persistence: { size: 20Gi }
useStaticPeers: true
ingress: { enabled: true, hosts: [db.company.test] }
config:
  users: [{ username: ada, password: correct-horse, perms: [all] }]
`;

const expectTitles = (locator, titles) => eventually(async () => assert.deepEqual(await locator.allTextContents(), titles));
const withoutComments = (text) => text.toString().replace(/^#.*\n/gm, "");

async function changeSettings(page, change) {
  await showHalf(page, "Settings");
  await change();
  await checked(page);
  await showHalf(page, "Result");
}

for (const [place, device] of Object.entries(DEVICES)) {
  describe(`on a ${place}`, { concurrency: false }, () => {
    test("a pasted cluster keeps its users, gets larger disks, and is shared as one that runs", async (page) => {
      await paste(page, asRunning(render("prod", RUNNING, "--namespace", "data")));
      await page.getByText("settings of your cluster, as the release prod in the namespace data").waitFor();
      await page.getByText("Nothing changes.").waitFor();
      await page.locator(".running .banner", { hasText: "no object of these kinds" }).waitFor();
      await expectText(page.locator(".running pre"), /^kubectl get --namespace data --selector app.kubernetes.io\/instance=prod /);
      await changeSettings(page, () => page.getByRole("group", { name: "Do clients need a password?" }).getByRole("radio", { name: "No" }).check());
      await page.locator(".outcome .lost").first().waitFor();
      await changeSettings(page, () => answer(page, "Yes"));
      await page.getByText("Nothing changes.").waitFor();

      // The volume for backups follows the disk. If the user makes it too small, the plan says so.
      await changeSettings(page, () => page.getByLabel("Disk for each pod").fill("20Gi"));
      await expectValue(page.getByLabel("Size of the volume", { exact: true }), "26Gi");
      await page.getByText("each pod's data volume grows from 10Gi to 20Gi").waitFor();
      await changeSettings(page, () => page.getByLabel("Size of the volume", { exact: true }).fill("11Gi"));
      await page.locator(".plan .outcome").getByText("the database can grow to 2.8 GB, but above 1.2 GB the backups fill their volume").waitFor();
      await expectTitles(page.locator(".checklist pre"), [`${APPLY}\n`]);
      await expectNoBarriers(page);
      await expectFits(page, "Changes");
      await page.locator(".plan").evaluate((plan) => plan.scrollIntoView());
      await screenshot(page, `running-${place}`);

      // The download has the values, and Install has no plain kubectl apply and no new password.
      const download = await downloadBy(page, "Download");
      assert.equal(download.suggestedFilename(), "values.yaml");
      const values = (await contentOf(download)).toString();
      assert.ok(values.includes("\n# The release prod runs already in the namespace data.") && values.includes(APPLY), values);
      await page.locator(".install").getByText(APPLY).scrollIntoViewIfNeeded();
      await expectCount(page.getByText("kubectl apply -f prod.yaml"), 0);
      await expectTitles(page.locator(".checklist > li > h2"), ["Download your values", "Change the running cluster", "Connect", "Test the backup", "Connect your application"]);
      await expectFits(page, "Install");
      await screenshot(page, `steps-${place}`);

      await linked(page);
      const link = page.url();
      assert.ok(run("template", "--from-link", link).equals(render("prod", values, "--namespace", "data")));
      const other = await open({ ...device, isReady: false });
      await other.page.goto(link);
      await other.page.locator(".install").getByText("The release prod runs already").waitFor();
      await expectTitles(other.page.locator(".cli-command pre"), [`${APPLY}\n`]);
      await other.page.locator(".cluster-bar").getByText("The effect on it is unknown").waitFor();
      await expectCount(other.page.locator(".secret-fields input"), 0);
      await expectNoBarriers(other.page);
      await screenshot(other.page, `running-link-${place}`);
      await other.page.getByRole("button", { name: "Install it as a new cluster" }).click();
      await other.page.getByText("kubectl apply -f prod.yaml").waitFor();
      assert.deepEqual(other.problems, []);
      await other.close();
    }, { ...device, isNew: true, skip: skipWithoutProgram });

    test("values of the official chart are converted, and their passwords are only in a download", async (page) => {
      await paste(page, `USER-SUPPLIED VALUES:\n${OFFICIAL}`);
      const dialog = page.getByRole("dialog", { name: "Converted from the official Helm chart" });
      await dialog.getByRole("listitem").filter({ hasText: "useStaticPeers" }).waitFor();
      await expectText(dialog.locator("pre"), /db\.company\.test/);
      await expectNoBarriers(page);
      await screenshot(page, `converted-${place}`);
      await dialog.getByRole("button", { name: "Continue" }).click();
      await page.getByRole("radio", { name: "5 pods", checked: true }).waitFor();
      await page.getByRole("button", { name: "Next: install it" }).click();

      await page.getByText("beside your old cluster, and it starts empty").waitFor();
      const secrets = (await contentOf(await downloadBy(page, "Download secrets.yaml"))).toString();
      assert.ok(secrets.includes("name: rqdb-users") && secrets.includes("correct-horse"));
      await expectCount(page.locator(".secret-fields input"), 0);
      const values = await contentOf(await downloadBy(page, "Download values.yaml"));
      assert.equal(withoutComments(values), withoutComments(run("import", "helm", fileWith(OFFICIAL), "--release", "rqdb")));
      assert.ok((await contentOf(await downloadBy(page, "Download rqdb.yaml"))).equals(render("rqdb", values)));
      await expectFits(page, "Install");
      await page.locator(".install > .banner").scrollIntoViewIfNeeded();
      await screenshot(page, `move-${place}`);
      await linked(page);
      const kept = await page.evaluate(() => JSON.stringify([localStorage, sessionStorage, history.state]));
      assert.ok(![kept, values, run("template", "--from-link", page.url())].some((text) => text.includes("correct-horse")));

      // After a reload the page offers no new password in place of the old ones.
      await page.reload();
      await page.getByRole("button", { name: "Import the old values" }).waitFor();
      await expectCount(page.locator(".secret-fields input"), 0);
    }, { ...device, isNew: true, skip: skipWithoutProgram });
  });
}

test("imported values that run have their verdict in view, and get neither a new password nor a plain kubectl apply", async (page) => {
  await importValues(page, RUNNING, { isNew: false });
  await page.getByRole("button", { name: "Next", exact: true }).click();
  await linked(page);
  await page.reload();
  await page.getByText("Answer the question at the top").waitFor();
  await expectCount(page.locator(".install pre"), 0);
  await showHalf(page, "Settings");
  await confirmRunning(page, "prod", "data");
  await answer(page, "1 pod");
  await page.getByRole("switch", { name: "Readers" }).scrollIntoViewIfNeeded();
  assert.ok((await page.locator(".cluster-bar").getByText("This change is dangerous").boundingBox()).y >= 0);
  await expectText(page.locator(".total"), /dangerous/);
  await page.getByRole("button", { name: "Next: review the change" }).click();
  await expectText(page.locator(".changes .effects"), /^replicas 3 → 1$/);
  await show(page, "Install");
  await page.getByRole("radio", { name: "kubectl", exact: true }).check();
  await page.getByText("rqchart plan --from-cluster values.yaml --release prod --namespace data").waitFor();
  await expectCount(page.locator(".secret-fields, .install pre:has-text('kubectl apply')"), 0);
  await expectNoBarriers(page);
}, { ...DEVICES.phone, isNew: true });

test("Changes and Install have the same prerequisites, also after a reload and for a downloaded file", async (page, { url }) => {
  await paste(page, asRunning(render("prod", "", "--namespace", "data")));
  await page.getByText("Nothing changes.").waitFor();
  await answer(page, "Yes");
  await answer(page, "To S3");
  const prerequisites = ["Create what the cluster needs", "Download your values"];
  await expectTitles(page.locator(".changes .checklist h2"), [...prerequisites, "Change the running cluster"]);
  await page.getByText("Replace the sample: Bucket").waitFor();
  await screenshot(page, "prerequisites");
  const values = (await contentOf(await downloadBy(page, "Download values.yaml"))).toString();
  await show(page, "Install");
  await expectTitles(page.locator(".install .checklist h2"), [...prerequisites, "Change the running cluster", "Connect", "Test the backup", "Connect your application"]);
  await linked(page);
  await page.reload();
  await page.locator(".install").getByText("The release prod runs already").waitFor();

  await page.evaluate(() => [localStorage, sessionStorage].map((storage) => storage.clear()));
  await page.goto(url);
  await checked(page);
  await dropFile(page.locator("body"), values);
  await page.locator(".cluster-bar").getByText("The release prod runs already").waitFor();
  await expectValue(page.getByLabel("Namespace", { exact: true }), "data");
}, { isNew: true, skip: skipWithoutProgram });

test("official values are found in a HelmRelease, refused with errors, and offered if they fit both charts", async (page) => {
  const close = () => page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await dropFile(page.locator("body"), `${OFFICIAL}service: { port: [80] }\n`);
  await page.getByRole("dialog").getByText("expected a single value").waitFor();
  await close();
  await expectValues(page, "");

  const flux = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: { name: old, namespace: data }\n";
  await dropFile(page.locator("body"), `${flux}spec: { chart: { spec: { chart: rqlite } }, values: { replicaCount: 5 } }\n`);
  await page.getByText("a new release, rqdb in the namespace data").waitFor();
  await close();
  await expectValues(page, /^replicas: 5$/m);

  await importValues(page, "nodeSelector: { disk: ssd }\n");
  await page.getByRole("button", { name: "Convert them" }).click();
  await close();
  await eventually(async () => assert.match((await stored(page, "document")).text, /^replicas: 1$/m));
  await show(page, "Install");
  await page.getByRole("button", { name: "Paste the old cluster" }).click();
  await page.getByText("helm get manifest OLD-RELEASE --namespace data").waitFor();
});
