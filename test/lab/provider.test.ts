/** Tests how the agent classifies a call to a mocked external provider: as a read, an idempotent write or a creation. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { labEnv } from '../support/lab';

const kinds = {
  reads: [
    ':get_customer, [1]',
    ':enabled?, [:beta]',
    ':utc_now, []',
    ':exchange_rate, ["EUR"]',
    ':refresh_access_token, ["t"]',
    ':create_checkout_session, [%{}]',
    ':generate_summary, ["text"]',
    ':request, [:get, "https://example.com/charges"]',
    ':post, ["https://example.com/oauth/token", ""]',
    ':post, ["https://example.com/graphql", "query { me }"]',
    ':post, ["https://example.com/api/users.list", ""]',
    ':post, ["https://example.com/search.json", ""]',
  ],
  sets: [
    ':cancel_subscription, ["sub_1"]',
    ':put_object, ["key", "bytes"]',
    ':find_or_create_customer, [1]',
    ':charge, [5, [idempotency_key: "k"]]',
    ':post, ["https://example.com/charges", "", [{"Idempotency-Key", "k"}]]',
    ':post, ["https://example.com/v1/customers/cus_1", ""]',
    ':call, [%{method: :delete, url: "https://example.com/cards/1"}]',
  ],
  creates: [
    ':create_customer, [%{}]',
    ':charge, [5, [idempotency_key: nil]]',
    ':send_login_link, ["ann"]',
    ':settle, [1]',
    ':invite_user, [1]',
    ':debit_balance, [1, 5]',
    ':post, ["https://example.com/api/chat.postMessage", ""]',
    ':post, ["https://example.com/Messages.json", ""]',
    ':generate_label, [1]',
    ':post, ["https://example.com/v1/charges", ""]',
    ':post, ["https://hooks.example.com/services/T1", ""]',
    ':post, ["https://example.com/graphql", "mutation { pay }"]',
  ],
};

test('provider calls are classified as reads, sets or creates by their name and arguments', () => {
  const cases = Object.entries(kinds).flatMap(([kind, calls]) => calls.map((call) => [call, kind]));
  const script = cases.map(([call]) => `IO.puts(Netsplit.Outside.Provider.of_call(Mock, ${call}).kind)`).join('\n');
  const files = ['replay', 'outside/provider'].flatMap((name) => ['-r', `lab/agent/lib/netsplit/${name}.ex`]);
  const lines = execFileSync('elixir', [...files, '-e', script], { env: labEnv, encoding: 'utf8', stdio: 'pipe' }).split('\n');
  assert.deepEqual(
    cases.map(([call], index) => [call, lines[index]]),
    cases,
  );
});
