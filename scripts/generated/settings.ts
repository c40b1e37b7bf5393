// Generates the JSON schema of `.netsplit.json`. The `netsplit.rules` setting gets its rules from it when the extension is staged.
import { baselinePathPattern, levels, profiles } from '../../core/lint/configuration';
import { labRules } from '../../core/lint/lab-rules';
import { rules } from '../../core/rules/index';

function ruleSeveritySchemas(): object {
  return Object.fromEntries(
    [...rules, ...labRules].map((rule) => [
      rule.id,
      { type: 'string', enum: levels, default: rule.strict ? 'off' : rule.severity, description: rule.summary },
    ]),
  );
}

/** The JSON schema of `.netsplit.json`. */
export function schema(): string {
  const globs = (description: string) => ({ description, type: 'array', items: { type: 'string', minLength: 1, pattern: '^[^!/\\\\]' } });
  const severities = { $ref: '#/definitions/rules' };
  return JSON.stringify({
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Netsplit configuration',
    type: 'object',
    additionalProperties: false,
    properties: {
      $schema: { type: 'string' },
      profile: {
        description:
          '`default` reports findings that an on-call team would act on. `strict` adds findings that are correct but rarely worth a change.',
        enum: profiles,
      },
      cluster: {
        description: 'Whether this project runs on more than one node. If unset, it is inferred from dependencies, code and release files.',
        type: 'boolean',
      },
      baseline: {
        description:
          'A baseline, relative to this file. Its findings are hidden in the editor and in all commands. `netsplit check --write-baseline netsplit-baseline.json` writes one.',
        type: 'string',
        pattern: baselinePathPattern.source,
        examples: ['netsplit-baseline.json'],
      },
      rules: severities,
      overrides: {
        description: 'Severities for specific files. If several entries match a file, the last one that sets a rule wins.',
        type: 'array',
        items: {
          type: 'object',
          additionalProperties: false,
          required: ['files', 'rules'],
          properties: {
            files: globs('Files and folders, as globs relative to this file, such as `test/**` or `lib/{a,b}/*.ex`.'),
            rules: severities,
          },
        },
      },
      rpcWrappers: {
        description: 'Functions of this project that wrap remote calls and handle failures and timeouts, such as `MyApp.Remote.call`.',
        type: 'array',
        items: { type: 'string', pattern: '^([A-Z]\\w*(\\.[A-Z]\\w*)*|:[a-z]\\w*)\\.[a-z_]\\w*[?!]?$' },
      },
      exclude: globs('Files and folders to skip, as globs relative to this file, such as `lib/generated` or `lib/{a,b}/*.ex`.'),
    },
    definitions: {
      rules: {
        description: 'Severity of each rule, or `off`.',
        type: 'object',
        // The language server warns about an unknown id, and names the nearest.
        additionalProperties: { type: 'string', enum: levels },
        properties: ruleSeveritySchemas(),
      },
    },
  });
}
