/** Serves DNS and JSON APIs in a test network, from services.json. It exits when its input closes, which ends the network. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';

const [address] = process.argv.slice(2);
let { dns = {}, api = {} } = JSON.parse(readFileSync('services.json', 'utf8'));

const words = (...numbers) => Buffer.from(numbers.flatMap((number) => [number >> 8, number & 255]));
const labels = (name) => Buffer.from(`${name}.`.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]));

/** The type and data of an A, AAAA or SRV record. */
function recordOf(value) {
  if (/^[\d.]+$/.test(value)) return [1, Buffer.from(value.split('.').map(Number))];
  if (!value.includes(':')) return [33, Buffer.concat([words(0, 0, 4369), labels(value)])];
  const [head, tail = []] = value.split('::').map((half) => half.split(':').map((group) => Number.parseInt(group, 16)));
  return [28, words(...head, ...Array(8 - head.length - tail.length).fill(0), ...tail)];
}

const resolver = createSocket('udp4', (query, from) => {
  const name = [];
  let at = 12;
  for (; query[at] > 0; at += query[at] + 1) name.push(query.toString('latin1', at + 1, at + 1 + query[at]));
  const values = dns[name.join('.').toLowerCase()];
  const records = (values ?? []).map(recordOf).filter(([type]) => type === query.readUInt16BE(at + 1));
  const header = words(query.readUInt16BE(0), values ? 0x8580 : 0x8583, 1, records.length, 0, 0);
  const answers = records.flatMap(([type, data]) => [words(0xc00c, type, 1, 0, 0, data.length), data]);
  resolver.send([header, query.subarray(12, at + 5), ...answers], from.port, from.address);
});

function respond({ url }, response) {
  const body = api[decodeURIComponent(url)];
  response.writeHead(body ? 200 : 403).end(typeof body === 'string' ? body : JSON.stringify(body ?? { message: `${url} is forbidden` }));
}

const servers = [
  resolver.bind(53, address),
  http.createServer(respond).listen(80, address),
  https.createServer({ key: readFileSync('key.pem'), cert: readFileSync('cert.pem') }, respond).listen(443, address),
];
await Promise.all(servers.map((server) => once(server, 'listening')));
process.stdout.write('stubs ready\n');
// Any input starts an outage.
process.stdin.on('data', () => {
  [dns, api] = [{}, {}];
});
process.stdin.on('end', () => process.exit());
