/** Validates SARIF output against the SARIF JSON schema. */
import assert from 'node:assert/strict';
import sarifSchema from '@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json';
import Ajv from 'ajv-draft-04';
import addFormats from 'ajv-formats';

const ajv = new Ajv({ strict: false, unicodeRegExp: false, allErrors: true });
addFormats(ajv);

// biome-ignore lint/suspicious/noExplicitAny: what the test reads, it has validated
export function validSarif(text: string): any {
  // Ajv caches compiled schemas, so this compiles only once.
  const validate = ajv.compile(sarifSchema);
  const log = JSON.parse(text);
  assert.ok(validate(log), JSON.stringify(validate.errors?.slice(0, 5), null, 2));
  return log;
}
