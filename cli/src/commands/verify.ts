/** `netsplit verify`: run the race and drill files before and after a change, and say whether it is a fix. */
import path from 'node:path';
import { knowledgeBaseOf } from '../design/knowledge-base';
import { type LabCommandContext, labCommand } from '../lab/command';
import { runInLab } from '../lab/run';
import { describeFlags, type ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { readVerifyOptions, verifyFlags } from '../verify/options';
import { reportVerdict } from '../verify/report';

const help = `Check a fix: run your race and drill files on the code of a commit and on the working tree, and compare the results.
Also run the tests and, beside drill files and without --scenario, the default scenarios.
With --from-tests, your tests also run on two nodes, and no such file is needed.

Usage: netsplit verify [FLAG…] [FILE[:LINE]…] [--against REF]

FILE is a race file, a drill file or a directory of them (default: test/netsplit), or the directory of a project.

This runs both versions of your code, as race and drill do. Ecto Repos use a scratch database, and the project's
files change only in a copy. Programs, outside writes and other machines are blocked. This machine's services, such as
Redis, are real in the test environment. Ctrl-C stops it and reports the results so far.
docs/lab/verify.md is the manual.

Flags:
${describeFlags(verifyFlags)}

Exit status: 0 fixed; 1 not fixed, or worse; 2 not reproduced, inconclusive, or could not run.

Examples:
  netsplit verify
  netsplit verify --from-tests
  netsplit verify test/netsplit/shop.race.exs
  netsplit verify --write --root-cause 'The election had no quorum check.'
  netsplit verify --against origin/main --format json
`;

export const verify = labCommand({
  name: 'verify',
  help,
  flags: verifyFlags,
  run,
});

async function run(parsed: ParsedArguments, host: Host, labRun: LabCommandContext): Promise<ExitStatus> {
  const { lab } = labRun;
  const asked = { ...readVerifyOptions(parsed, labRun, host.cwd), bundle: path.join(host.bundles, 'lab.js') };
  const knowledgeBase = knowledgeBaseOf(parsed, host);
  const results = await runInLab(parsed, host, labRun, { isFrequent: true }, (options) => lab.verify({ ...asked, ...options }));
  return reportVerdict(results, parsed, host, labRun, knowledgeBase);
}
