/** Builds a small Ecto project and fake lab evidence of a race in it, to test fix candidates without running nodes. */
import assert from 'node:assert/strict';
import type { ObservedCall, ObservedStep, ObservedTable } from '../../core/lab/race-evidence';
import type { Candidate } from '../../core/race-fixes/candidate';
import { candidatesOf } from '../../core/race-fixes/candidates';
import { dedent } from '../../core/text/positions';
import { conditionsOf } from '../../lab/race/conditions';
import { refusalText, suggestionContextOf } from './suggestions';

export const path = 'lib/shop.ex';

const schema = (name: string, table: string) => `
  defmodule Shop.${name} do
    use Ecto.Schema
    import Ecto.Changeset

    schema "${table}" do
      field :status, :string
    end

    def changeset(row, attrs) do
      row
      |> cast(attrs, [:status])
    end

    def moved(row, attrs), do: cast(row, attrs, [:user_id])
    def reopened(row), do: change(row, status: "cart")
    def paid(row), do: change(row, status: "paid")
  end`;

const projectWith = (ecto: string, adapter: string) => ({
  'mix.exs': `defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [{:ecto, "~> ${ecto}"}, {:${adapter}, ">= 0.0.0"}]]\nend`,
  'lib/shop/repo.ex': 'defmodule Shop.Repo do\n  use Ecto.Repo, otp_app: :shop\nend',
  'lib/shop/order.ex': schema('Order', 'orders'),
  'lib/shop/user.ex': schema('User', 'users'),
  'priv/repo/migrations/20990101000000_tables.exs':
    'defmodule Shop.Repo.Migrations.Tables do\n  def change, do: create(table(:orders))\nend',
});

/**
 * A step of a call. `at` identifies each stack frame by a substring of its line, innermost first. `where` is an SQL condition with the
 * table aliased as `t`.
 */
export interface StepSpec
  extends Pick<ObservedStep, 'does'>,
    Partial<Pick<ObservedStep, 'argument' | 'isBlamed' | 'isInTransaction' | 'expectsSeveral'>> {
  readonly table?: string;
  readonly at?: readonly string[];
  readonly where?: string;
}

export interface CallSpec extends Partial<Omit<ObservedCall, 'name' | 'steps'>> {
  readonly name: string;
  readonly steps: readonly StepSpec[];
}

export interface Race {
  /** The functions of the module `Shop`. */
  readonly code: string;
  /** The racing calls. A single call races with itself, unless `isCrash` is set. */
  readonly calls: readonly CallSpec[];
  readonly orders?: Partial<ObservedTable>;
  readonly users?: Partial<ObservedTable>;
  readonly isCrash?: boolean;
  readonly ecto?: string;
  readonly adapter?: string;
  readonly directive?: string;
  readonly lineEnd?: string;
  /** More files of the project, by path. */
  readonly files?: Readonly<Record<string, string>>;
}

export function buildRaceFixture({
  code,
  calls,
  orders,
  users,
  isCrash = false,
  ecto = '3.13',
  adapter = 'postgrex',
  directive = 'import Ecto.Query',
  lineEnd = '\n',
  files,
}: Race) {
  const body = dedent(code).replace(/^(?=.)/gm, '  ');
  const aliases = ['Order', 'Repo', 'User'].filter((name) => body.includes(name)).join(', ');
  const lines = `defmodule Shop do\n  ${directive}\n  alias Shop.{${aliases}}\n\n${body.trimEnd()}\nend\n`.split('\n');
  const frame = (text: string) => ({
    path,
    line: lines.findIndex((line) => line.includes(text)) + 1 || assert.fail(`no line has ${text}`),
  });
  const stepOf = ({ table = 'orders', at = [], where, ...step }: StepSpec): ObservedStep => ({
    isInTransaction: false,
    tables: step.does === 'effect' ? [] : [table],
    stack: at.map(frame),
    ...(where && { conditions: conditionsOf(`FROM "${table}" AS t WHERE ${where}`) }),
    ...step,
  });
  const seen = (isCrash || calls.length > 1 ? calls : [...calls, ...calls]).map((call) => ({
    isRefusedSecond: false,
    writesAndFails: false,
    ...call,
    steps: call.steps.map(stepOf),
  }));
  const tables = {
    orders: { key: 'id', references: { user_id: 'users' }, changed: {}, ...orders },
    users: { key: 'id', references: {}, changed: {}, ...users },
  };
  const others = { ...projectWith(ecto, adapter), ...files };
  const context = suggestionContextOf({ path, project: others }, lines.join(lineEnd));
  const project = context.options.context.project ?? assert.fail('no project');
  const isSqlite = adapter === 'ecto_sqlite3';
  const scene = { project, isSqlite, paths: Object.keys(others), lineNow: (_: string, line: number) => line, now: new Date(0) };
  return { scene, failures: [{ calls: seen, tables, isCrash, isSqlite }], context };
}

export function candidatesIn(race: Race): readonly Candidate[] {
  const { scene, failures, context } = buildRaceFixture(race);
  return candidatesOf(scene, failures, context, (refusal) => assert.fail(refusalText(refusal)));
}

/** The functions of `Shop` after the edit, without the private ones that it adds. */
export function functionsOf({ files }: Candidate): string {
  const text = files.find((file) => file.path === path)?.after ?? '';
  const [, functions = ''] =
    /alias [^\n]*\n\n([\s\S]*?)\n(?:\n {2}# (?:Locks the|Reloads the|Adds `field|Returns what)|end\n$)/.exec(text) ?? [];
  return dedent(functions).trim();
}
