/** The values of secret environment variables, and their masking. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { mask, maskValues } from '../../../../core/text/mask';
import { setSecretValues } from '../../../../core/text/mask-values';
import { secretValuesOf } from '../../../../host/secret-values';

const token = '4f1c9a07d2be4c5e8a33b6d0917e52aa';

test('a variable is a secret by its name, unless its value is short or a path', () => {
  const isSecret = ([name, value]: readonly [string, string]) => secretValuesOf({ [name]: value }).length > 0;
  const names = ['SMS_AUTH_TOKEN', 'STRIPE_KEY', 'SECRET_KEY_BASE', 'PGPASSWORD', 'SMTP_PASS', 'RELEASE_COOKIE', 'SIGNING_SALT', 'apiKey'];
  const secrets = [
    ...names.map((name) => [name, token] as const),
    ['TOKEN', 'twelve-chars'],
    ['AWS_SECRET_ACCESS_KEY', '/JalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY'],
  ] as const;
  const others = [
    ['PGPASSWORD', 'elevenchars'],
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
