import assert from 'node:assert/strict';
import test from 'node:test';
import { explain, reasonOf } from '../../../../core/lint/explain';
import { labRules } from '../../../../core/lint/lab-rules';
import { pageMarker, readCases, readPage } from '../../../../core/lint/pages/read';
import { rules } from '../../../../core/rules';
import { dedent } from '../../../../core/text/positions';
import { rule } from '../../../support/rules';

const sample = rule('sample-rule', {
  summary: 'Remote call without a timeout.',
  category: 'availability',
  fixable: 'unsafe',
});

const samplePageText = dedent(`
    # sample-rule

    Remote call without a timeout.

    ${pageMarker}

    It waits.

    ## Example

    ### Bound the wait

    A remark.

    Reported:

    \`\`\`elixir
    f()
    #^^
    \`\`\`

    Fixed:

    \`\`\`elixir
    f(1)
    \`\`\`

    ## Background

    Then it waits
    some more.

    ## Limits

    Few.

    ## More examples

    ### In the configuration

    With \`mix.lock\`:

    \`\`\`elixir
    %{}
    \`\`\`

    Not reported, in \`config/config.exs\`:

    \`\`\`\`elixir
    config :a, b: "\`\`\`"
    \`\`\`\`

    ## Defaults

    | Category | Severity | Fix | On by default |
    | --- | --- | --- | --- |
    | availability | warning | unsafe fix | yes |

    ## Turn it off

    For one line, with your reason:

    \`\`\`elixir
    # netsplit:disable-for-next-line sample-rule -- why this is safe here
    \`\`\`

    For the whole project, in \`.netsplit.json\`:

    \`\`\`json
    { "rules": { "sample-rule": "off" } }
    \`\`\`

    ## References

    - <https://www.erlang.org/doc/>
  `);
const { page, cases } = readPage('sample.md', samplePageText);

test('a rule page round-trips through readPage and explain, and yields its rationale, references and cases', () => {
  assert.equal(explain(sample, page, pageMarker), `${samplePageText}\n`);
  assert.equal(explain(sample, page), `${samplePageText.replace(`${pageMarker}\n\n`, '')}\n`);
  assert.equal(page.rationale, 'It waits.\n\nThen it waits\nsome more.');
  assert.deepEqual(page.references, ['https://www.erlang.org/doc/']);
  assert.deepEqual(
    cases.map(({ ranges, ...rest }) => rest),
    [
      { title: 'Bound the wait', file: 'sample.md', line: 11, path: 'lib/example.ex', bad: 'f()\n#^^', good: 'f(1)' },
      {
        title: 'In the configuration',
        file: 'sample.md',
        line: 39,
        path: 'config/config.exs',
        project: { 'mix.lock': '%{}' },
        good: 'config :a, b: "```"',
      },
    ],
  );
});

test('a page reads the same with a byte order mark and CRLF', () => {
  assert.deepEqual(readPage('sample.md', `\uFEFF${samplePageText.replaceAll('\n', '\r\n')}`), { page, cases });
});

test('a malformed rule page or case file throws with its line number instead of skipping cases', () => {
  const code = '\n\n```\nf()\n```\n\n';
  for (const [text, error] of [
    [`# r\n\n## A\n\nReportd:${code}`, /a\.md:5: Unknown label “Reportd:”/],
    [`# r\n\n## A\n\nA remark.${code}`, /a\.md:7: Put a label above this code/],
    [`# r\n\nReported:${code}## A`, /a\.md:5: Begin the case with a heading/],
    [`## A\n\nReported:${code}Reported:${code}`, /a\.md:11: A case has one block “Reported”/],
    [`## A\n\nSuggested:${code}`, /a\.md:5: “Suggested” follows the code that is reported/],
    [`## A\n\nReported:${code}And:${code}`, /a\.md:11: “And” follows/],
  ] as const)
    assert.throws(() => readCases('a.md', text), error);
  assert.throws(() => readPage('a.md', samplePageText.replace(pageMarker, '')), /a\.md:1: Put this line above the reason/);
  assert.throws(
    () => readPage('a.md', samplePageText.replace(/## (?:Example|More examples)/g, '## Samples')),
    /Add a section `## Example`/,
  );
});

test('only a rule above `info` says that it is lowered without a cluster', () => {
  assert.match(explain({ ...sample, onlyInCluster: true }, page), /no sign of a cluster/);
  assert.doesNotMatch(explain({ ...sample, onlyInCluster: true, severity: 'info' }, page), /no sign of a cluster/);
});

test('a rule that is off by default says how to turn it on', () => {
  const text = explain({ ...sample, strict: true }, page);
  assert.match(text, /\| unsafe fix \| in the strict profile \|/);
  assert.match(
    text,
    /## Turn it on\n\nSet `"profile": "strict"` in `\.netsplit\.json` .*:\n\n```json\n\{ "rules": \{ "sample-rule": "warning" \} \}/,
  );
});

test('the page of a rule without a fix has no "Fixed:" example', () => {
  for (const one of [...rules, ...labRules]) if (!one.fixable) assert.doesNotMatch(explain(one), /^Fixed:$/m, one.id);
});

test("a rule's reason is the first sentence of its rationale, even across line breaks", () => {
  const rationale = '`Node.list/0` names other nodes,\nnot `alive?` ones. A second one.\n\nMore.';
  assert.equal(reasonOf({ rationale }), '`Node.list/0` names other nodes, not `alive?` ones.');
});
