// The quick start and a paste, with each example and each pair of features.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { describe, it } from "node:test";
import { call, openDraft, page, skip } from "./state.mjs";

const RELEASE = { name: "prod", namespace: "data" };
const applied = (values, changes) => changes.reduce((all, change) => page.applyEdit(all, change) ?? {}, values);
const preview = (values) => call("preview", { release: RELEASE, text: JSON.stringify(values) });
const errorsOf = ({ findings }) => findings.filter(({ severity }) => severity === "error").map(({ path, message }) => `${path}: ${message}`);
const isOn = ({ features }, name) => features.some((line) => line.feature === name && line.isOn);

function sampleOf(features) {
  const withBases = features.flatMap((feature) => (feature.buildsOn ? [page.featureNamed(feature.buildsOn), feature] : [feature]));
  return applied({}, withBases.flatMap(({ sample }) => Object.entries(sample).map(([path, json]) => ({ path, value: JSON.parse(json) }))));
}

/** Returns the valid values of all examples, features and pairs of features. */
function listCases() {
  const { examples, features } = page.about.value;
  const sets = features.flatMap((first, index) => [[first], ...features.slice(index + 1).map((second) => [first, second])]);
  const all = [
    ...examples.map(({ name, text }) => ({ name, values: call("preview", { release: RELEASE, text }).values, isPair: false })),
    ...sets.map((set) => ({ name: set.map(({ name }) => name).join(" and "), values: sampleOf(set), isPair: set.length > 1 })),
  ];
  return all.map((one) => Object.assign(one, { result: preview(one.values) })).filter(({ result }) => errorsOf(result).length === 0);
}
let cases;
const allCases = () => (cases ??= listCases());

const hasKind = ({ files }, kind, text = "") => files.some((file) => file.kind === kind && file.text.includes(text));
const isExposed = (result) =>
  ["Ingress", "HTTPRoute", "TLSRoute"].some((kind) => hasKind(result, kind)) ||
  result.topology.services.some(({ type }) => ["NodePort", "LoadBalancer"].includes(type));
const isNightly = (result, text) => hasKind(result, "CronJob", text) && result.topology.backups.some(({ when }) => /^Daily backup, [0-6]:/.test(when));

/** What each answer promises, as the rendered cluster shows it. */
const PROMISES = {
  "1 pod": ({ summary }) => summary.voters === 1,
  "3 pods": ({ summary }) => summary.voters === 3,
  "5 pods": ({ summary }) => summary.voters === 5,
  "Only pods of the same namespace get in, and can change all data.": ({ topology }) => !topology.users,
  Yes: ({ topology }) => topology.users,
  "A mistaken DELETE can’t be undone.": ({ topology }) => topology.backups.length === 0,
  "To S3": (result) => isNightly(result, "") && isOn(result, "scheduled-s3"),
  "To a volume": (result) => isNightly(result, "claimName"),
  "To Azure": (result) => isNightly(result, "azureblob"),
  "By SFTP": (result) => isNightly(result, "sftp"),
  "In this cluster": (result) => !isExposed(result),
  "On my laptop": (result) => !isExposed(result),
  "Elsewhere, by host name": (result) => hasKind(result, "Ingress", "tls:"),
  "Elsewhere, by IP address": (result) => hasKind(result, "Service", "LoadBalancer") && result.topology.tls,
};
const keeps = ({ title, about }, result) => (PROMISES[title] ?? PROMISES[about])(result);

const ACCEPTED_RISK = /openTo[^}]*"all"|allowAny|allowPlain/;
const PLAIN_UPLOADS = "/backup/scheduled/encryption/allowPlainUploads";
/** Whether a choice contradicts a cluster. The engine's error then asks the user, because the page accepts no risk for them. */
const leavesPlainUploads = (title, result) => title === "Encrypt the backups" && !isOn(result, "encryption") && (isOn(result, "automatic-s3") || isOn(result, "automatic-gcs"));

async function open(values) {
  openDraft({ release: RELEASE, text: JSON.stringify(values) });
  await page.whenChecked();
}

describe("each example and each pair of features", { skip }, () => {
  it("has the features that the engine finds, and answers that are true or absent", () => {
    const wrong = allCases().flatMap(({ name, values, result }) => [
      ...page.about.value.features.filter((feature) => page.has(values, feature.name) !== isOn(result, feature.name)).map((one) => `${name}: ${one.name}`),
      ...page.QUESTIONS.flatMap(({ answers }) => answers.filter((answer) => answer.isGiven(values) && !keeps(answer, result))).map((one) => `${name}: ${one.title}`),
    ]);
    assert.deepEqual(wrong, []);
    assert.ok(allCases().length > 300);
  });

  it("gets no error from an answer or a switch, and each answer does what it says", async () => {
    const wrong = [];
    let conflicts = 0;
    for (const { name, values, result: before } of allCases()) {
      await open(values);
      const check = (title, changes, holds) => {
        if (ACCEPTED_RISK.test(JSON.stringify(changes)) && !ACCEPTED_RISK.test(JSON.stringify(values))) wrong.push(`${name}, ${title}: accepts a risk`);
        let result = preview(applied(values, changes));
        if (leavesPlainUploads(title, before)) {
          assert.match(errorsOf(result).join("\n"), /^\/backup\/automatic\/(s3|gcs): [^\n]*$/, name);
          conflicts += 1;
          result = preview(applied(values, [...changes, { path: PLAIN_UPLOADS, value: true }]));
        }
        const errors = errorsOf(result);
        if (errors.length > 0 || !holds(result)) wrong.push(`${name}, ${title}: ${errors.join("; ")}`);
      };
      for (const answer of page.QUESTIONS.flatMap(({ answers }) => answers).filter((one) => !one.isGiven(values))) {
        check(answer.title === "No" ? answer.about : answer.title, answer.changes(values, RELEASE), (result) => keeps(answer, result));
      }
      const ofAnswers = page.QUESTIONS.flatMap((question) => page.givenAnswer(question)?.switches ?? []);
      for (const toggle of [...page.SWITCHES, ...ofAnswers]) {
        const wasOn = page.isOn(toggle);
        check(toggle.title, page.turning(toggle, !wasOn), (result) => toggle.features.some((feature) => isOn(result, feature)) !== wasOn);
      }
    }
    assert.deepEqual(wrong, []);
    assert.ok(conflicts > 0);
  });

  it("has a purpose and real settings for each object", () => {
    const templates = readdirSync(new URL("../../chart/templates", import.meta.url)).filter((file) => file.endsWith(".tera"));
    assert.deepEqual(new Set(Object.keys(page.PURPOSES)), new Set(templates.map((file) => file.split(".")[0])));
    const settings = new Set(allCases().flatMap(({ result }) => result.files.flatMap((file) => page.purposeOf(file).settings)));
    assert.deepEqual([...settings, ...Object.keys(page.REQUIRED)].filter((path) => page.settingAt(path) === undefined), []);
  });

  it("is whole in the output of the page's command, or the page says what may be missing", () => {
    for (const { name, values, result, isPair } of allCases()) {
      const { stream } = call("manifests", { release: RELEASE, text: JSON.stringify(values) });
      const { command } = call("running", { old: "", new: stream, release: RELEASE });
      const isPrinted = ({ kind }) => new RegExp(`[ ,'|]${kind.toLowerCase()}(,|s\\.)`).test(command);
      assert.deepEqual(result.files.filter((file) => file.kind !== "Job" && !isPrinted(file)).map(({ kind }) => kind), [], name); // a Job has no settings
      // tests/render/feature_pairs.rs imports all objects of each pair.
      if (isPair) continue;
      const objects = stream.replaceAll("\nmetadata:\n", '\nmetadata:\n  resourceVersion: "7"\n');
      const [, end] = /echo '(.*)'$/.exec(command);
      const { derived, unseen } = call("running", { old: `${objects}${end}\n`, new: "", release: RELEASE });
      assert.equal(unseen, null, name);
      const isSame = call("manifests", { release: RELEASE, text: derived.text }).stream === stream;
      assert.ok(isSame || derived.partial, `${name}: ${derived.text}`);
      const withoutCrds = objects.split(/^---\n/m).filter((text) => !/^kind: (Certificate|PodMonitor|PrometheusRule|\w+Route)$/m.test(text));
      assert.match(call("running", { old: withoutCrds.join("---\n"), new: "", release: RELEASE }).unseen, /Certificate.*PodMonitor/, name);
    }
  });
});
