/** Runs a real Neovim with the configuration from docs/editors.md. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { directory, netsplit, read } from '../cli/netsplit';
import { shapes, shapesProject } from '../support/edit-shapes';

const rule = 'quorum-half-is-not-majority';

/** The observations that `walkthroughScript` records. */
interface NeovimObservations {
  readonly client: { readonly name: string; readonly root: string };
  readonly diagnostics: readonly {
    readonly code: string;
    readonly source: string;
    readonly severity: number;
    readonly line: number;
    readonly text: string;
  }[];
  readonly hover: string;
  readonly actions: readonly string[];
  readonly fixed: string;
  readonly left: readonly string[];
  readonly page: readonly string[];
  readonly simulation: readonly string[];
}

/** Lua helpers for the driver scripts, which run as coroutines and wait for an event before each step. */
const luaHelpers = `
local seen = {}
local step
local function resume(...)
  if coroutine.status(step) == "dead" then return end
  local ok, problem = coroutine.resume(step, ...)
  if not ok then
    io.stderr:write(debug.traceback(problem) .. "\\n")
    vim.cmd("cquit")
  end
end

vim.api.nvim_create_autocmd("DiagnosticChanged", { callback = function() vim.schedule(function() resume("diagnostics") end) end })

local function codes()
  return vim.tbl_map(function(diagnostic) return diagnostic.code or diagnostic.user_data.lsp.code end, vim.diagnostic.get(0))
end

local function diagnostics_until(accept)
  while not accept(codes()) do coroutine.yield() end
end

local function choose(title)
  vim.ui.select = function(items, options, chosen)
    seen.actions = vim.tbl_map(options.format_item, items)
    for _, item in ipairs(items) do
      if vim.startswith(options.format_item(item), title) then
        chosen(item)
        return resume("chosen")
      end
    end
    error("no action " .. title)
  end
  vim.lsp.buf.code_action()
  while coroutine.yield() ~= "chosen" do end
end
`;

/** A Lua script that exercises diagnostics, hover and code actions, and records the results. */
const walkthroughScript = `${luaHelpers}
step = coroutine.create(function()
  local source = vim.api.nvim_get_current_buf()
  diagnostics_until(function(found) return vim.tbl_contains(found, "${rule}") end)
  local client = (vim.lsp.get_clients or vim.lsp.get_active_clients)()[1]
  seen.client = { name = client.name, root = client.config.root_dir }
  seen.diagnostics = vim.tbl_map(function(diagnostic)
    local lines = vim.api.nvim_buf_get_text(0, diagnostic.lnum, diagnostic.col, diagnostic.end_lnum, diagnostic.end_col, {})
    local code = diagnostic.code or diagnostic.user_data.lsp.code
    return { code = code, source = diagnostic.source, severity = diagnostic.severity, line = diagnostic.lnum + 1, text = table.concat(lines, "\\n") }
  end, vim.diagnostic.get(0))

  local first = vim.tbl_filter(function(diagnostic) return (diagnostic.code or diagnostic.user_data.lsp.code) == "${rule}" end, vim.diagnostic.get(0))[1]
  vim.api.nvim_win_set_cursor(0, { first.lnum + 1, first.col })
  vim.lsp.buf_request(0, "textDocument/hover", vim.lsp.util.make_position_params(), function(_, result)
    seen.hover = result.contents.value
    vim.schedule(function() resume("hover") end)
  end)
  while coroutine.yield() ~= "hover" do end

  choose("Explain ${rule}")
  seen.page = vim.api.nvim_buf_get_lines(0, 0, 5, false)
  vim.cmd("bwipeout!")
  choose("Show what happens in a partition")
  seen.simulation = vim.api.nvim_buf_get_lines(0, 0, -1, false)
  vim.cmd("bwipeout!")
  assert(vim.api.nvim_get_current_buf() == source)

  choose(vim.env.FIX)
  diagnostics_until(function(found) return not vim.tbl_contains(found, "${rule}") end)
  seen.fixed = table.concat(vim.api.nvim_buf_get_lines(0, 0, -1, false), "\\n") .. "\\n"
  seen.left = codes()

  vim.fn.writefile({ vim.fn.json_encode(seen) }, vim.env.SEEN)
  vim.schedule(function() vim.cmd("qall!") end)
end)
resume()
`;

/** A Lua script that applies a suggestion in each file listed in `PLACES`, and saves it. */
const applySuggestionsScript = `${luaHelpers}
vim.o.fixendofline = false
vim.lsp.handlers["window/showMessage"] = function(_, message) table.insert(seen, message.message) end

step = coroutine.create(function()
  for _, place in ipairs(vim.fn.json_decode(vim.env.PLACES)) do
    vim.cmd("edit " .. place.file)
    diagnostics_until(function(found) return #found > 0 end)
    vim.fn.search("\\\\V" .. place.at)
    choose(place.title)
    vim.cmd("wall")
  end
  -- The server answers in order, so the last message has come by then.
  vim.lsp.buf_request(0, "textDocument/hover", vim.lsp.util.make_position_params(), function() vim.schedule(function() resume("hover") end) end)
  while coroutine.yield() ~= "hover" do end
  vim.fn.writefile({ vim.fn.json_encode({ unpack(seen) }) }, vim.env.SEEN)
  vim.schedule(function() vim.cmd("qall!") end)
end)
resume()
`;

/** The one block of Lua in docs/editors.md. */
function configuration(): string {
  const blocks = [...readFileSync('docs/editors.md', 'utf8').matchAll(/^```lua\n(.*?)^```$/gms)];
  assert.equal(blocks.length, 1);
  return blocks[0]?.[1] ?? '';
}

/** Runs a Lua script in headless Neovim, with a temporary home and `netsplit` on the PATH. Returns the JSON that the script wrote. */
async function inNeovim<Result>(t: TestContext, project: string, file: string, lua: string, env: NodeJS.ProcessEnv): Promise<Result> {
  const home = directory(t, {});
  const [init, driver, output] = ['init.lua', 'drive.lua', 'seen.json'].map((name) => path.join(home, name)) as [string, string, string];
  symlinkSync(path.resolve('dist/cli.js'), path.join(home, 'netsplit'));
  writeFileSync(init, configuration());
  writeFileSync(driver, lua);
  const neovim = spawn('nvim', ['--headless', '-n', '-i', 'NONE', '-u', init, file, '-c', `luafile ${driver}`], {
    cwd: project,
    env: {
      ...process.env,
      ...env,
      PATH: `${home}${path.delimiter}${process.env.PATH}`,
      HOME: home,
      XDG_CONFIG_HOME: home,
      XDG_DATA_HOME: home,
      XDG_STATE_HOME: home,
      XDG_CACHE_HOME: path.join(home, 'cache'),
      NO_COLOR: '1',
      SEEN: output,
    },
  });
  t.after(() => neovim.kill('SIGKILL'));
  let messages = '';
  for (const stream of [neovim.stdout, neovim.stderr]) stream.on('data', (chunk) => (messages += chunk));
  neovim.stdin.end();
  const [status] = (await once(neovim, 'close')) as [number | null];
  assert.equal(status, 0, messages);
  assert.doesNotMatch(messages, /error/i);
  return JSON.parse(readFileSync(output, 'utf8')) as Result;
}

test('Neovim, configured as the documentation says, shows findings, explains them and applies a fix', async (t) => {
  const project = directory(t, {});
  cpSync('examples/inventory', project, { recursive: true });
  const file = path.join(project, 'lib/inventory/quorum.ex');
  const before = readFileSync(file, 'utf8');

  const seen = await inNeovim<NeovimObservations>(t, project, file, walkthroughScript, { FIX: 'Require one more than half' });
  assert.equal(seen.client.name, 'netsplit');
  assert.equal(seen.client.root, project);
  assert.deepEqual(
    seen.diagnostics.filter(({ code }) => code === rule),
    [
      {
        code: rule,
        source: 'netsplit',
        severity: 1,
        line: before.split('\n').findIndex((line) => line.includes('>= quorum')) + 1,
        text: 'length(acks) >= quorum',
      },
    ],
  );
  assert.match(seen.hover, /^Two majorities always share a member[^\n]*\n\n- Fix: Require one more than half/);
  assert.match(seen.hover, new RegExp(`\\(file://${path.resolve('docs/rules')}/${rule}\\.md\\)`));
  assert.equal(seen.page[0], `# ${rule}`);
  assert.ok(seen.simulation.length > 10, seen.simulation.join('\n'));
  assert.ok(seen.actions.includes(`Disable ${rule} for this line`), seen.actions.join());
  assert.equal(seen.fixed, before.replace('quorum = div(cluster_size, 2)\n', 'quorum = div(cluster_size, 2) + 1\n'));
  assert.ok(!seen.left.includes(rule));
});

test("suggestions applied in Neovim match the CLI's result byte for byte, and their caveats are shown", async (t) => {
  const [project, copy] = [directory(t, shapesProject), directory(t, shapesProject)];
  const places = Object.values(shapes).filter(({ file }) => file.endsWith('.ex'));
  for (const { file, at } of places) {
    const line = read(copy, file).split(at)[0]?.split('\n').length;
    assert.equal((await netsplit(['check', '--apply-suggestion', `${file}:${line}`], { cwd: copy })).status, 0);
  }
  const messages = await inNeovim<readonly string[]>(t, project, 'mix.exs', applySuggestionsScript, { PLACES: JSON.stringify(places) });
  for (const file of Object.keys(shapesProject)) assert.equal(read(project, file), read(copy, file));
  assert.ok(messages.includes('Its default scope has to be running.'), messages.join('\n'));
});
