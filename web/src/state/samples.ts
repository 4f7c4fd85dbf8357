// Values that only show what belongs there, such as those of examples. They are marked until the user replaces them.
import { computed, signal } from "@preact/signals";
import type { Json } from "../engine/types.ts";
import { chart } from "./chart.ts";
import { leafValues, valueAt } from "./json.ts";
import { checkedDraft, values } from "./results.ts";
import { computedList } from "./steady.ts";
import type { Draft } from "./work.ts";

export const SAMPLE_BUCKET = "my-bucket";
export const SAMPLE_HOST = "rqlite.example.com";
export const SAMPLE_ACCOUNT = "examplestorage";
export const SAMPLE_SERVER = "sftp.example.com";
export const SAMPLE_ISSUER = "my-issuer";
export const SAMPLE_CERTIFICATE = "my-certificate";
export const SAMPLE_SQL = "CREATE TABLE example (\n  id INTEGER PRIMARY KEY,\n  name TEXT NOT NULL\n);\n";
/** Addresses that nobody has (RFC 5737). A load balancer that allows only these is closed. */
export const SAMPLE_ADDRESSES = "192.0.2.0/24";

/** Domains that nobody can own (RFC 2606). */
export const isSampleDomain = (text: string): boolean => /(^|[./@])example\.(com|net|org)(?![\w.-])/.test(text);
const isSample = (value: Json | undefined): boolean =>
  typeof value === "string" && ([SAMPLE_BUCKET, SAMPLE_ACCOUNT, SAMPLE_ISSUER, SAMPLE_CERTIFICATE, SAMPLE_SQL, SAMPLE_ADDRESSES].includes(value) || isSampleDomain(value));

/** The sample passwords that the manifests of a draft have, with the user's value for each. The form finds them, because it knows what is masked. */
export const samplePasswords = signal<{ draft: Draft; used: readonly { path: string; own: Json | undefined }[] } | null>(null);
export const arePasswordsChecked = computed(() => chart.value === null || samplePasswords.value?.draft === checkedDraft.value);

/** The last ones that were found for the present chart. */
export const usedPasswords = computed(() => {
  const known = samplePasswords.value;
  return known !== null && known.draft.release.chart === chart.value?.id ? known.used : [];
});

/** The paths of all sample values. */
export const samples = computedList(() => {
  const texts = leafValues(values.value, "", true).filter(([, value]) => isSample(value));
  const passwords = usedPasswords.value.filter(({ path, own }) => valueAt(values.value, path) === own);
  return [...texts.map(([path]) => path), ...passwords.map(({ path }) => path)];
});
