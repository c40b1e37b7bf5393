/**
 * The entry point for editors. Runs `mcp`, `race`, `drill`, `verify` or `check` (for baselines), and otherwise the language server, also in
 * a web worker. Each runs as its own process, but from one bundle, so that the extension ships the parser and the rules only once.
 */
const command = typeof process === 'object' ? process.argv?.[2] : undefined;

if (command === 'mcp') void import('./assistant/server').then(({ serve }) => serve(process.argv.slice(3)));
else if (command === 'race')
  void Promise.all([import('./process/run-command'), import('./commands/race')]).then(([{ runAsProcess }, { race }]) =>
    runAsProcess(race.run, process.argv.slice(3)),
  );
else if (command === 'drill')
  void Promise.all([import('./process/run-command'), import('./commands/drill')]).then(([{ runAsProcess }, { drill }]) =>
    runAsProcess(drill.run, process.argv.slice(3)),
  );
else if (command === 'verify')
  void Promise.all([import('./process/run-command'), import('./commands/verify')]).then(([{ runAsProcess }, { verify }]) =>
    runAsProcess(verify.run, process.argv.slice(3)),
  );
else if (command === 'check')
  void Promise.all([import('./process/run-command'), import('./commands/check')]).then(([{ runAsProcess }, { check }]) =>
    runAsProcess(check.run, process.argv.slice(3)),
  );
else void import('../../server/src/main');

export {};
