/** Crash and retry on the real Ecto, Oban, Mox and Swoosh. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { fromTests, project, type Result, run, statusOf } from './run';

const root = project('crashes');

const crashFindings = ({ findings }: Result) =>
  findings
    .filter(({ rule }) => rule === 'race-half-done' || rule === 'race-done-twice')
    .map(({ path: file, range, severity, rule }) => `${file}:${range.start.line} ${severity} ${rule}`)
    .sort();

const annotatedFindings = (...files: readonly string[]) =>
  files
    .flatMap((file) =>
      readFileSync(path.join(root, file), 'utf8')
        .split('\n')
        .flatMap((line, index) => (/ # \w+ race-/.test(line) ? [`${file}:${index + 1} ${line.split(' # ')[1]}`] : [])),
    )
    .sort();

test('jobs, mail and customers that a crash loses or duplicates are reported, and a saved race passes once fixed', async () => {
  const found = await fromTests(root, 1, '--save');
  const expected = annotatedFindings('lib/jobs.ex', 'lib/orders.ex');
  assert.deepEqual(crashFindings(found), expected, found.text);
  const sound = ['Orders.register_with_key/1', 'Orders.place/0', 'ChargeByJob.perform/1', 'Backlog.perform/1'];
  const idle = ['Orders.pay_atomically/1', 'Orders.look_up/1', 'ChargeOnce.perform/1'];
  assert.deepEqual(
    [...sound, ...idle].map((name) => statusOf(found, `${name} with a crash`)),
    [...sound.map(() => 'passed'), ...idle.map(() => undefined)],
    found.text,
  );
  const overlaps = ['Daily', 'Unique', 'Often'].map((name) => statusOf(found, `Jobs.${name}.perform/1 with itself`));
  assert.deepEqual(overlaps, ['passed', 'passed', 'failed'], found.text);

  const jobs = path.join(root, 'lib/jobs.ex');
  writeFileSync(jobs, readFileSync(jobs, 'utf8').replace('"#{id}/#{attempt}"', '"#{id}"').replace(', attempt: attempt}', '}'));
  const written = 'Oban.Testing.perform_job(Shop.Jobs.Reward, %{id: order.id}, repo: Shop.Repo)';
  writeFileSync(
    path.join(root, 'test/netsplit/written.race.exs'),
    `version 2\nrace "written" do\nsetup order = Shop.Repo.insert!(%Shop.Order{})\ncrash ${written}\nend\n`,
  );
  const again = await run(root, ['race', ...found.saved.filter((name) => name.includes('_crash')), 'test/netsplit/written.race.exs'], 1);
  assert.deepEqual([statusOf(again, 'Jobs.Charge.'), statusOf(again, 'written')], ['passed', 'failed'], again.text);
  assert.equal(crashFindings(again).length, expected.filter((line) => !line.includes(' info ')).length - 1, again.text);
});
