/** The values of secret environment variables, and their masking. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { mask, maskValues } from '../../../../core/text/mask';
import { maskData } from '../../../../core/text/mask-data';
import { setSecretValues } from '../../../../core/text/mask-values';
import { secretValuesOf } from '../../../../host/secret-values';
import { createSecretMasker } from '../../../../lab/oracles/race/secrets';

const token = '4f1c9a07d2be4c5e8a33b6d0917e52aa';

test('a variable is a secret by its name, unless its value is a path, or short and ordinary', () => {
  const isSecret = ([name, value]: readonly [string, string]) => secretValuesOf({ [name]: value }).length > 0;
  const names = ['SMS_AUTH_TOKEN', 'STRIPE_KEY', 'SECRET_KEY_BASE', 'PGPASSWORD', 'SMTP_PASS', 'RELEASE_COOKIE', 'SIGNING_SALT', 'apiKey'];
  const secrets = [
    ...names.map((name) => [name, token] as const),
    ['TOKEN', 'twelve-chars'],
    ['PGPASSWORD', 'elevenchars'],
    ['SMS_TOKEN', 'a81Kq2'],
    ['STRIPE_KEY', 'a81Kq2'],
    ['CARD_PIN', '4821'],
    ['DATABASE_URL', 'ecto://shop:hunter2@db/shop'],
    ['AWS_SECRET_ACCESS_KEY', '/JalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY'],
  ] as const;
  const others = [
    ['PGPASSWORD', 'postgres'],
    ['DATABASE_URL', 'ecto://shop:shop@db/shop'],
    ['TOKEN_TTL', '3600'],
    ['USE_TOKEN', 'true'],
    ['SORT_KEY', 'name'],
    ['LED_PIN', '17'],
    ['PWD', process.cwd()],
    ['TOKEN_FILE', '/run/secrets/sms_token'],
    ['CREDENTIALS', '~/.config/shop/credentials.json'],
    ['GIT_AUTHOR_NAME', 'The shop project'],
    ['KEYBOARD_LAYOUT', 'us-international'],
  ] as const;
  assert.deepEqual([...secrets, ...others].filter(isSecret), secrets);
});

test('a known value is masked however it is printed or cut off, and similar text is not', (t) => {
  const pem = '-----BEGIN KEY-----\nMIIEvQIBADANBgkqhkiG9w0B\n-----END KEY-----\n';
  setSecretValues(secretValuesOf({ TOKEN: token, PASSWORD: 'a"b\\c#{d} long/er', PRIVATE_KEY: pem }));
  t.after(() => setSecretValues([]));
  for (const [text, masked] of [
    [`{"account-1", "${token}"} and ${token}`, '{"account-1", "***"} and ***'],
    [`{"account-1", "${token.slice(0, 20)}…`, '{"account-1", "***…'],
    [`"${token.slice(0, 9)}" <> ...`, '"***" <> ...'],
    [String.raw`["a\"b\\c\#{d} long/er"]`, '["***"]'],
    ['?p=a%22b%5Cc%23%7Bd%7D%20long%2Fer', '?p=***'],
    [JSON.stringify(pem), '"***\\n"'],
    ['line: MIIEvQIBADANBgkqhkiG9w0B', 'line: ***'],
    ['commit 4f1c9a07 is new…', 'commit 4f1c9a07 is new…'],
  ] as const)
    assert.deepEqual([maskValues(text), mask(text)], [masked, masked]);
  assert.equal(mask('password: "hunter2"'), 'password: ***');
});

test('a short secret is masked as a word of its own, also if it is an ordinary word or number', (t) => {
  const env = { TOKEN: 'a81Kq2', PASSWORD: 'sunshine', PIN: '4821', RELEASE_COOKIE: 'shop', POSTGRES_USER: 'shop' };
  setSecretValues(secretValuesOf(env));
  t.after(() => setSecretValues([]));
  for (const text of [
    String.raw`refused a81Kq2:\na81Kq2 {"sunshine", '4821'} "[\"sunshine\"]" ftp://ann:sunshine@host?p=4821&q=1`,
    String.raw`cannot sign in with sunshine. "AUTH sunshine\r\nsunshine" "ann:sunshine" -p=sunshine redis://:sunshine@host`,
    'sunshine was refused by https://host/hook/sunshine/send',
    'wrong code 4821, code=4821 "ann:4821" "4821 was refused" https://host/4821 ftp://ann:4821@host',
  ])
    assert.equal(maskValues(text), text.replace(/a81Kq2|sunshine|4821/g, '***'));
  const ordinary = 'xa81Kq2 a81Kq29 "48210" sunshines "shop"';
  assert.equal(maskValues(ordinary), ordinary);
});

test('an ordinary word or number stays where it is a name, a path or a term that Netsplit reads', (t) => {
  setSecretValues(['deploy', 'my_app', 'Shop', '4821']);
  t.after(() => setSecretValues([]));
  for (const text of [
    'deploy',
    '/home/deploy/my_app',
    'my_app/lib/my_app.ex:4821',
    '{:my_app, :deploy} my_app_test Shop.Stock Web.Shop',
    '4821',
    '[4821, {:ok, 4821}, %{id: 4821, 1 => 4821}] {"line":4821} took 4821.5',
  ])
    assert.equal(maskValues(text), text);
  assert.equal(createSecretMasker([])('deploy'), '***');
});

test("an ordinary word stays in a history's own terms and in a node's name, but not in a login", (t) => {
  setSecretValues(['netsplit', 'database', 'exit', 'shop']);
  t.after(() => setSecretValues([]));
  const terms = { format: 'netsplit-drill-history', scenarios: ['boot', 'database-cut'], report: { kind: 'application-exit' } };
  assert.deepEqual(maskData(terms, mask, new Set()), terms);
  for (const text of ['shop@127.0.0.1', '[:"shop-a@localhost"]']) assert.equal(maskValues(text), text);
  for (const text of ['ecto://ann:shop@localhost', '"ann:shop@127.0.0.1"', 'redis://shop@localhost', '"key-shop"', 'shop was refused'])
    assert.equal(maskValues(text), text.replace('shop', '***'));
});

test("an ordinary word is masked in the application's hyphenated values", (t) => {
  setSecretValues(['sunshine']);
  t.after(() => setSecretValues([]));
  assert.equal(createSecretMasker([])('my-sunshine'), 'my-***');
  const data = (word: string) => ({ message: `my-${word}`, answer: `${word}-refused`, state: { text: `my-${word}` } });
  assert.deepEqual(maskData(data('sunshine'), mask, new Set()), data('***'));
});

test("a long secret is masked where it has the form of one of Netsplit's terms", (t) => {
  setSecretValues(['correct-horse-battery']);
  t.after(() => setSecretValues([]));
  const data = (text: string) => ({ reason: text, row: { state: text }, kind: 'database-cut' });
  assert.deepEqual(maskData(data('correct-horse-battery'), mask, new Set()), data('***'));
});

test('an assignment in quotes is masked to its end', () => {
  for (const form of ['["SMTP_PASSWORD=§", "A=b c"]', "-e 'RELEASE_COOKIE=§' shop", '"token=§&page=2"', '"token=§ user=ann"'])
    assert.equal(mask(form.replace('§', 'correct horse')), form.replace('§', '***'));
});
