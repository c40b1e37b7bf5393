import assert from 'node:assert/strict';
import test from 'node:test';
import { fenceAdvice } from '../../../../lab/history/fence';
import { parseHost } from '../../../../lab/nodes/hosts';

test('a host is a name, an address or a path, with an optional port', () => {
  for (const [value, host, port] of [
    ['Redis.Internal.', 'redis.internal', null],
    ['127.0.0.1:6379', '127.0.0.1', 6379],
    ['[::1]:6379', '::1', 6379],
    ['::1', '::1', null],
    ['/run/My App/a:1', '/run/My App/a:1', null],
  ] as const)
    assert.deepEqual(parseHost('--allow-host', value), { host, port });
});

test('a URL, a wildcard, a relative path or an impossible port is refused', () => {
  for (const value of ['', 'redis://localhost', '*.example.com', 'tmp/a.sock', 'a:0', 'a:65536', 'a,b', ':6379', '[a]:1'])
    assert.throws(() => parseHost('--allow-host', value), /`--allow-host` must be HOST, HOST:PORT or/, value);
});

test('the advised flags can be pasted into a shell', () => {
  const advice = fenceAdvice(['a:1', '[::1]:2', 'a:1'].map((host) => ({ target: `connect to ${host}`, host })));
  assert.match(advice, /pass --allow-host a:1 --allow-host '\[::1\]:2'\. .* pass --ignore-host a:1 --ignore-host '\[::1\]:2'\.$/);
});
