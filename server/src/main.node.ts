/** The server as a process: `--stdio` for any editor (also without an argument), `--node-ipc` from VS Code, `--socket=N`, `--pipe=NAME`. */
import { createConnection, ProposedFeatures } from 'vscode-languageserver/node';
import { URI, Utils } from 'vscode-uri';
import { createCachedPasses } from '../../host/cache/passes';
import { openServerStorage } from '../../host/cache-files';
import { disk } from '../../host/disk';
import { limitYoungGeneration, tuneForServer } from '../../host/v8-flags';
import { refusingAfterShutdown } from './protocol/shutdown';
import { startServer } from './server';

tuneForServer();

if (!process.argv.some((argument) => /^--(stdio|node-ipc|socket|pipe)(=|$)/.test(argument))) process.argv.push('--stdio');

startServer(createConnection(ProposedFeatures.all, refusingAfterShutdown()), {
  disk,
  createCachedPasses: (rules, projects) =>
    createCachedPasses(rules, projects, openServerStorage({ env: process.env, program: __filename })),
  beforeParse: limitYoungGeneration,
  pages: Utils.joinPath(URI.file(__dirname), '../docs/rules').toString(),
});
