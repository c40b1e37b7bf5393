/** The ways in which an application can start a supervisor that is not in its child list. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { type BootPath, bootPathOf } from '../../../../core/rules/registry/analysis/boot-path';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

type Parts = Partial<Record<'boot' | 'app' | 'server' | 'setup' | 'name', string>>;

function pathWith({ boot = '', app = '', server = '', setup = '', name = '__MODULE__' }: Parts): BootPath {
  const sources = [
    `defmodule App do
      use Application
      def start(_, _) do
        Supervisor.start_link([Starter, %{id: 1, start: {Setup, :run, []}}], strategy: :one_for_one)
        ${boot}
      end
      ${app}
    end`,
    `defmodule Starter do
      use GenServer
      def start_link(arg), do: GenServer.start_link(__MODULE__, arg, name: ${name})
      ${server}
    end`,
    `defmodule Setup do\n${setup}\nend`,
    'defmodule Tree do\nuse Supervisor\ndef init(_), do: Supervisor.init([Planner], strategy: :one_for_one)\nend',
  ];
  const project = parsedProject({ facts: sources.map((text, at) => extract(`lib/file_${at}.ex`, text)) });
  return bootPathOf(project, project.children.get('Planner')?.[0] ?? assert.fail());
}

const starting = (head: string): string => `def ${head}, do: DynamicSupervisor.start_child(Roles, Tree)`;
const onCall = `def go, do: GenServer.call(__MODULE__, :go)\n${starting('handle_call(:go, _, _)')}`;
const onCast = `def init(_), do: GenServer.cast(self(), :go)\n${starting('handle_cast(:go, _)')}`;
const onTimeoutIf = (condition: string): string =>
  `def handle_info(:timeout, state), do: if(${condition}, do: DynamicSupervisor.start_child(Roles, Tree))`;

const cases: Record<string, readonly [BootPath, Parts]> = {
  'a start phase': ['boot', { app: starting('start_phase(_, _, _)') }],
  'a request at boot': ['boot', { boot: 'Starter.go()', server: onCall }],
  'a request that boot does not make': ['later', { server: onCall }],
  'a cast from init/1': ['boot', { server: onCast }],
  'a cast in a singleton': ['later', { server: onCast, name: '{:global, __MODULE__}' }],
  'a timeout': ['boot', { server: starting('handle_info(:timeout, _)') }],
  'a message from init/1': ['boot', { server: `def init(_), do: send(self(), :go)\n${starting('handle_info(:go, _)')}` }],
  'a message that init/1 may send': [
    'conditional',
    { server: `def init(go), do: go && send(self(), :go)\n${starting('handle_info(:go, _)')}` },
  ],
  'a new node': ['conditional', { server: starting('handle_info({:nodeup, _}, _)') }],
  'a message from elsewhere': ['later', { server: starting('handle_info(:elected, _)') }],
  'a controller': ['conditional', { setup: `use Phoenix.Controller\n${starting('create(conn, _params)')}` }],
  'a branch on a setting': ['conditional', { server: onTimeoutIf('Application.get_env(:app, :plans)') }],
  'a branch on the state': ['conditional', { server: onTimeoutIf('state.ready') }],
  'a wait for the database': ['conditional', { server: onTimeoutIf('Repo.query("SELECT 1")') }],
  'a function in a child spec': ['boot', { setup: starting('run') }],
};

for (const [name, [expected, parts]] of Object.entries(cases))
  test(`the path through ${name} is ${expected}`, () => assert.equal(pathWith(parts), expected));
