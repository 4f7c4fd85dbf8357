// Warnings about sizes that are valid, but may not work.
import type { Finding, Json } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { valueAt } from "./json.ts";
import { bytesOf, GIBIBYTE } from "./quantity.ts";

/** The largest database that rqchart was tested with, in GB. The README has the same number. */
export const TESTED_GIGABYTES = 2;
/** GKE Autopilot allows an ordinary pod this much local disk. It is also half the default disk of an EKS node. */
const USUAL_LOCAL_DISK = 10 * GIBIBYTE;
const JOB_REQUEST = "/backup/scheduled/resources/requests/ephemeral-storage";

export function sizeWarnings(values: Json, databaseBytes: number): Finding[] {
  const { untested, jobDisk } = TEXT.sizeWarnings;
  const request = valueAt(values, JOB_REQUEST);
  const warnings: Finding[] = [];
  if (databaseBytes > TESTED_GIGABYTES * 1e9) warnings.push({ code: "untested-size", severity: "warning", path: "/storage/size", ...untested(TESTED_GIGABYTES) });
  if (bytesOf(request) > USUAL_LOCAL_DISK) warnings.push({ code: "large-local-disk", severity: "warning", path: JOB_REQUEST, ...jobDisk(String(request)) });
  return warnings;
}
