import assert from 'node:assert/strict';
import { suite, suiteTeardown, test } from 'mocha';
import { ConfigurationTarget, commands, LanguageModelTextPart, lm, workspace } from 'vscode';
import { commandOf, serverProcesses } from '../host/processes';
import { closeAll, open, remove, until } from './editor';
import { votes } from './texts';

const file = 'lib/for_the_assistant.ex';

suite('Assistants', () => {
  suiteTeardown(async () => {
    await commands.executeCommand('workbench.mcp.stopServer', 'netsplit.netsplit/Netsplit');
    await closeAll();
    await remove(file);
  });

  test('VS Code starts the MCP server, and its check tool reports findings in the workspace', async () => {
    await open(file, votes);
    await commands.executeCommand('workbench.mcp.startServer', 'netsplit.netsplit/Netsplit', { waitForLiveTools: true });
    const tool = await until(
      () => lm.tools.find(({ name }) => name.startsWith('mcp_netsplit') && name.endsWith('_check')),
      (found) => found !== undefined,
      'the tool of the server',
    );
    assert.ok(tool);
    const { content } = await lm.invokeTool(tool.name, { input: { paths: [file] }, toolInvocationToken: undefined });
    const text = content.map((part) => (part instanceof LanguageModelTextPart ? part.value : '')).join('');
    assert.match(text, /^lib\/for_the_assistant\.ex:\d+: error\[/);
  });

  test('only the user settings give the assistant the race tool, and allow it a host', async () => {
    const hasRace = () => lm.tools.some(({ name }) => name.startsWith('mcp_netsplit') && name.endsWith('_race'));
    const allow = async (value: true | undefined, target: ConfigurationTarget) =>
      workspace.getConfiguration().update('netsplit.mcp.allowRun', value, target);
    const set = async (name: string, user?: unknown, ofWorkspace?: unknown) => {
      await workspace.getConfiguration('netsplit.lab').update(name, user, ConfigurationTarget.Global);
      await workspace.getConfiguration('netsplit.lab').update(name, ofWorkspace, ConfigurationTarget.Workspace);
    };
    assert.ok(!hasRace());
    await set('allowHosts', ['user.invalid'], ['workspace.invalid']);
    await set('allowPrograms', ['git'], ['sh']);
    await set('allowWrites', undefined, ['/var/uploads']);
    await set('ignoreHosts', undefined, 'no-list.invalid');
    await set('offline', true, false);
    await assert.rejects(allow(true, ConfigurationTarget.Workspace), /only into User settings/);
    await allow(true, ConfigurationTarget.Global);
    try {
      await until(
        async () => {
          await commands.executeCommand('workbench.mcp.startServer', 'netsplit.netsplit/Netsplit', { waitForLiveTools: true });
          return hasRace();
        },
        (found) => found,
        'the tool race',
      );
      const words = serverProcesses(process.pid).flatMap(commandOf);
      assert.deepEqual(
        [...new Set(words.filter((word) => /^--(?:allow-(?:host|program|write)|ignore-host|offline)/.test(word)))],
        ['--offline', '--allow-host=user.invalid', '--allow-program=git', '--ignore-host=no-list.invalid'],
      );
    } finally {
      await allow(undefined, ConfigurationTarget.Global);
      for (const name of ['allowHosts', 'allowPrograms', 'allowWrites', 'ignoreHosts', 'offline']) await set(name);
    }
  });
});
