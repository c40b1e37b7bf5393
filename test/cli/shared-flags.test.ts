/**
 * Tests the flags shared by `check`, `doctor`, `race` and `drill`. No test runs Elixir: `drill` renders a saved history, and `race` stops
 * at a usage error.
 */
import assert from 'node:assert/strict';
import { cpSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { commands } from '../../cli/src/commands/index';
import { isReport, withoutSignature } from '../../cli/src/files/earlier-output';
import { formatNames } from '../../cli/src/format/formats';
import { commandOfRule } from '../../cli/src/options/rule-commands';
import { mergedRules } from '../../core/lint/rule-ids';
import { rules } from '../../core/rules/index';
import { directory, elapsedSource, fixtures, inProcess, read, write } from './netsplit';
import { validSarif } from './sarif';

const names = ['check', 'doctor', 'race', 'drill'] as const;

const run = async (name: string, args: string, cwd: string) => inProcess(await commands[name]!.load(), args.split(' '), cwd);

/** A repository whose project is in `app`. */
function repository(t: TestContext): string {
  const cwd = directory(t, { 'app.log': 'boot\n** Hostname 10.0.1.5 is illegal **\n', 'bad.json': '{ "rules": 1 }', 'empty/a.txt': '' });
  cpSync(path.join(fixtures, 'drill'), path.join(cwd, 'app'), { recursive: true });
  write(cwd, { 'app/lib/elapsed.ex': elapsedSource });
  return cwd;
}

test('help for shared flags and exit statuses is identical across commands, except for formats and defaults', async () => {
  const loaded = await Promise.all(names.map((name) => commands[name]!.load()));
  const [first, ...others] = loaded.map(({ help }) => {
    const [section = ''] = /^Flags of check, doctor, race and drill:[\s\S]+^Exit status: .+\n\nExamples:/m.exec(help) ?? [];
    return section.replace(', events', '').replace(/\(default: (?:pretty.*|warning|info)\)/g, '');
  });
  assert.match(first ?? '', /--format.+--output-file.+--rule.+--baseline.+--fail-on.+--project.+--config.+--no-progress/s);
  for (const other of others) assert.equal(other, first);
});

test('all commands reject the same usage errors with the same message and status 2', async (t) => {
  const cwd = repository(t);
  symlinkSync('app/mix.exs', path.join(cwd, 'link.json'));
  const mistakes: readonly (readonly [string, RegExp, (readonly string[])?])[] = [
    ['--fromat json', /^unknown flag `--fromat`\. Did you mean `--format`\?$/],
    ['--json', /^unknown flag `--json`\. Did you mean `--format json`\?$/],
    ['--html a.html', /^unknown flag `--html`\. It is a flag of `netsplit drill`\.$/, ['check', 'doctor', 'race']],
    [
      '--shard 1/2',
      /^unknown flag `--shard`\. It is a flag of `netsplit race`, `netsplit drill` and `netsplit verify`\.$/,
      ['check', 'doctor'],
    ],
    ['app/mix.exs:2:3', /^`app\/mix\.exs:2:3`: a path takes no line\..+`--why app\/mix\.exs:2`/, ['check']],
    ['--rule cookies-differ=off', /does not report `cookies-differ`; `netsplit doctor` does\.$/, ['check', 'race', 'drill']],
    ['--format', /^`--format` needs a value: `--format FORMAT`\.$/],
    ['--format jsn', /^`--format` must be one of pretty, concise, .+; got `jsn`\. Did you mean `json`\?$/],
    ['--fail-on fatal', /^`--fail-on` must be one of error, warning, info, hint, never; got `fatal`\.$/],
    ['--output-file out.json', /^`--output-file out\.json`: expected FORMAT:PATH/],
    ['--output-file json:none/out', /^the report cannot be written to `none\/out`: does not exist\.$/],
    ['--output-file json:out --write-baseline out', /^`--write-baseline` and `--output-file` name the same file, `out`\.$/],
    ['app.log --output-file json:app.log', /^an argument and `--output-file` name the same file, `app\.log`\.$/],
    ['--output-file json:app/mix.exs', /^`--output-file` takes the path to write the report to, and `app\/mix\.exs` is source or settings/],
    ['--write-baseline app/lib/elapsed.ex', /`app\/lib\/elapsed\.ex` is source or settings/],
    ['--write-baseline .netsplit.json', /`\.netsplit\.json` is source or settings/],
    ['--write-baseline compose.yaml', /`compose\.yaml` is source or settings/],
    ['--html app/a.drill.exs', /`app\/a\.drill\.exs` is source or settings/, ['drill']],
    ['--history app/a.race.exs', /`app\/a\.race\.exs` is source or settings/, ['drill']],
    ['--output-file json:link.json', /`link\.json` is source or settings/],
    ['--baseline a --write-baseline b', /^`--baseline` cannot be combined with `--write-baseline`\.$/],
    ['--baseline none.json', /^the baseline `none\.json` cannot be read/],
    ['--rule race-call-fails=off', /this command does not report `race-call-fails`; `netsplit race` does\.$/, ['check', 'doctor']],
    ['app --config bad.json', /^the configuration is not valid\.\nbad\.json:1:12: /],
    ['none', /^`none`: does not exist\.$/],
    ['--project none', /^`none`: does not exist\.$/],
    ['--project empty', /^there is no Mix project at `empty`: .+ Pass the directory of one\.$/, ['doctor', 'race', 'drill']],
    // A project directory is a valid argument, so this fails only when looking for race files.
    ['app', /^there are no race files \(\*\.race\.exs\) in test\/netsplit\./, ['race']],
  ];
  for (const [args, message, concerned = names] of mistakes) {
    for (const name of concerned) {
      const { status, stdout, stderr } = await run(name, args, cwd);
      assert.deepEqual([status, stdout], [2, ''], `${name} ${args}`);
      assert.match(stderr.trimEnd(), message, `${name} ${args}`);
    }
  }
});

test('an output flag replaces only an empty file, or its own kind of output', async (t) => {
  const cwd = repository(t);
  const outputs = [
    ['check', '--project app --write-baseline ', 'known.json'],
    ['check', 'clean --output-file json:', 'report.json'],
    ['drill', '--project app --render app/history-1.json --html ', 'drill.html'],
    ['drill', '--project app app/none.drill.exs --history ', 'drill.json'],
  ] as const;
  const finding = 'warning[quorum-half]: Half of the nodes are no quorum.';
  const others = {
    'README.md': '## Netsplit\n\nWe run it in CI.\n',
    'audit.txt': 'Audit of March\n\nWe read the invoices.\n\nNo findings.\n',
    'build.log': 'Compiled.\n3 warnings. Fix them by Friday.\n',
    'pump.txt': 'Inconclusive: the nodes may be slow.\n',
    'fire.txt': 'Minutes\n\nThe drill failed.\nWe meet again in May.\n',
    'robots.txt': 'User-agent: *\n',
    'todo.txt': `Fix this:\n\n${finding}\n\n1 warning in 3 files.\n`,
    'notes.log': `lib/a.ex:1:1: ${finding.replace(':', '')}\nAsk about that one.\n`,
    'index.html': `<!DOCTYPE html><meta http-equiv="Content-Security-Policy" content="default-src 'none';"><title>Shop</title>`,
    'rates.json': '{ "findings": [], "summary": "none" }',
    'shop.db': 'SQLite format 3\0',
  };
  write(cwd, { ...others, 'clean/a.ex': '', 'drill.json': read(cwd, 'app/history-1.json') });
  for (const [name, args, file] of outputs) await run(name, args + file, cwd);
  const refusal = /does not replace|was not replaced|is a report, not a baseline/;
  for (const [name, args, own] of outputs) {
    write(cwd, { 'empty.out': '' });
    for (const file of [own, 'empty.out']) assert.doesNotMatch((await run(name, args + file, cwd)).stderr, refusal, file);
    for (const file of [...Object.keys(others), ...outputs.map((each) => each[2])].filter((each) => each !== own)) {
      const before = read(cwd, file);
      assert.match((await run(name, args + file, cwd)).stderr, refusal, args + file);
      assert.equal(read(cwd, file), before);
    }
  }
});

test('--output-file replaces the report of each command and format, with and without findings', async (t) => {
  const cwd = repository(t);
  write(cwd, { 'clean/a.ex': '', 'broken/a.ex': 'defmodule A do', 'quiet.log': 'started\n' });
  const files = formatNames.map((name) => `--output-file ${name}:${name}.out`).join(' ');
  const history = '--project app --render app/history-1.json';
  const runs = [
    ...['app', 'clean', 'broken'].map((args) => ['check', args] as const),
    ...['--project app app.log', '--no-project quiet.log', 'app'].map((args) => ['doctor', args] as const),
    ...[history, `${history} --verbose`, `${history} --write-baseline known.json`].map((args) => ['drill', args] as const),
    ['check', 'app'] as const,
  ];
  for (const [name, args] of runs) {
    assert.doesNotMatch((await run(name, `${args} ${files}`, cwd)).stderr, /does not replace/, `before ${name} ${args}`);
    for (const format of ['pretty', 'markdown']) {
      const report = read(cwd, `${format}.out`);
      assert.match(report, format === 'markdown' ? /\n<!-- Written by Netsplit .+ -->\n$/ : /\nWritten by Netsplit .+\n$/);
      // Earlier releases wrote no such line, so their reports must be recognised without it wherever the form is certain.
      if (format === 'markdown' || name === 'check' || /^\S+(?: certain)?\[/.test(report))
        assert.ok(isReport(withoutSignature(report).trim()), `${name} ${args}`);
      const lines = report.split('\n');
      const inside = ['Ask Ana.', '\n  Ask Ana.\n'].map((note) => lines.toSpliced(2, 0, note).join('\n'));
      inside.push(report.replace('\n', ' Ask Ana.\n'));
      for (const edited of [`${report}Ask Ana.\n`, `${report}\nAsk Ana.\n`, `Ask Ana.\n\n${report}`, ...inside]) {
        write(cwd, { 'notes.out': edited });
        assert.match((await run('check', 'clean --output-file json:notes.out', cwd)).stderr, /does not replace/, edited);
      }
    }
    for (const format of formatNames) write(cwd, { [`${format}.out`]: read(cwd, `${format}.out`).replaceAll('\n', '\r\n') });
  }
});

const reports = [
  { name: 'check', args: '--project app --no-cache', rule: 'clock-wall-elapsed', place: 'app/lib/elapsed.ex:5:5' },
  { name: 'doctor', args: '--project app app.log', rule: 'short-name-dials-long', place: 'app.log:2:1' },
  {
    name: 'drill',
    args: '--project app --render app/history-1.json --verbose',
    rule: 'drill-process-lost',
    place: 'app/lib/ledger/book.ex:8:5',
  },
];

for (const { name, args, rule, place } of reports) {
  test(`${name} takes every format, --rule, --fail-on and a baseline`, async (t) => {
    const cwd = repository(t);
    const outputs = [...formatNames, 'text'].map((format) => `--output-file ${format}:out.${format}`).join(' ');
    const all = await run(name, `${args} --format concise --write-baseline known.json`, cwd);
    assert.equal(all.status, 0, all.stderr);
    const found = await run(name, `${args} --format concise --rule ${rule}=error --fail-on error ${outputs}`, cwd);
    assert.equal(found.status, 1);
    assert.ok(found.stdout.includes(`${place}: error[${rule}] `), found.stdout);
    assert.match(found.stderr, /^\d errors?[,. ]/);
    for (const format of formatNames) assert.ok(read(cwd, `out.${format}`).includes(rule), format);
    assert.equal(read(cwd, 'out.text'), read(cwd, 'out.pretty'));
    assert.match(withoutSignature(read(cwd, 'out.pretty')), /\n\d errors?[,. ].+\n$/);
    validSarif(read(cwd, 'out.sarif'));
    const { version, findings, summary } = JSON.parse(read(cwd, 'out.json'));
    assert.deepEqual([version, findings.length], [1, summary.error + summary.warning + summary.info + summary.hint]);

    const off = await run(name, `${args} --format pretty --rule ${rule}=off --fail-on never`, cwd);
    assert.deepEqual([off.status, off.stdout.includes(`[${rule}]`), off.stderr], [0, false, '']);
    const known = await run(name, `${args} --format pretty --baseline known.json`, cwd);
    assert.equal(known.status, 0);
    assert.match(known.stdout, /^No findings.* \(\d+ in the baseline\)\./m);
    assert.match((await run('explain', rule, cwd)).stdout, new RegExp(`^# ${rule}\n`));
  });
}

test('commands can share a baseline: each rewrites only its own entries, and does not report the others as stale', async (t) => {
  const cwd = repository(t);
  const entry = (rule: string) => ({ rule, path: 'app/lib/elapsed.ex', fingerprint: rule });
  write(cwd, { 'known.json': JSON.stringify({ version: 1, findings: ['race-call-fails', 'no-such-rule'].map(entry) }) });
  const writeAll = async (order: typeof reports) => {
    for (const { name, args } of order)
      assert.match((await run(name, `${args} --write-baseline known.json`, cwd)).stderr, /Kept \d+ finding/);
    return read(cwd, 'known.json');
  };
  const text = await writeAll(reports);
  for (const rule of ['race-call-fails', ...reports.map((each) => each.rule)]) assert.ok(text.includes(`"${rule}"`), rule);
  assert.ok(!text.includes('no-such-rule'));
  assert.equal(await writeAll([...reports].reverse()), text);
  for (const { name, args } of reports) {
    const { status, stderr } = await run(name, `${args} --format pretty --baseline known.json`, cwd);
    assert.deepEqual([status, stderr], [0, ''], name);
  }
  write(cwd, { '.netsplit.json': '{ "baseline": "known.json" }' });
  for (const { name, args } of reports) {
    assert.match((await run(name, `${args} --format pretty`, cwd)).stdout, /^No findings.* in the baseline\)/m, name);
    assert.equal((await run(name, `${args} --no-baseline`, cwd)).status, 1, name);
  }
  write(cwd, { 'known.json': '{' });
  assert.match((await run('race', '--project app', cwd)).stderr, /^the baseline `known\.json` of `\.netsplit\.json` is not valid/);
  assert.match((await run('doctor', 'app.log --write-baseline known.json', cwd)).stderr, /is not valid.+Repair or delete it/);
});

test('an unknown rule in the configuration or in --rule gets one warning, and the run goes on', async (t) => {
  const cwd = repository(t);
  write(cwd, { 'app/.netsplit.json': '{ "rules": { "clock-wall-elapse": "off" } }' });
  for (const [name, args] of [
    ['check', 'app'],
    ['doctor', '--project app --config app/.netsplit.json'],
    ['drill', '--project app --render app/history-1.json'],
  ] as const) {
    const { status, stderr } = await run(name, `${args} --rule zebra=off --fail-on never`, cwd);
    assert.equal(status, 0, stderr);
    const [flag, setting, ...others] = stderr.split('\n').filter((line) => line.includes('warning: '));
    assert.match(flag ?? '', /`--rule zebra=off`: there is no rule `zebra`\./, name);
    assert.match(setting ?? '', /^app\/\.netsplit\.json:1:14: warning: There is no rule .* Did you mean `clock-wall-elapsed`\?$/, name);
    assert.deepEqual(others, [], name);
  }
});

test('`check` rule ids do not collide with ids of other commands, which share the baseline', () => {
  assert.deepEqual(
    [...rules.map(({ id }) => id), ...mergedRules.keys()].filter((id) => commandOfRule(id) !== 'check'),
    [],
  );
});

test('review takes `text` and `pretty` for its default format', async (t) => {
  const cwd = repository(t);
  const usual = await run('review', 'app', cwd);
  assert.equal(usual.status, 0);
  for (const format of ['text', 'pretty']) assert.deepEqual(await run('review', `app --format ${format}`, cwd), usual);
});
