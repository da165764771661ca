import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { buildBootScript } from '../../../lib/flavors/node/boot-script.js';
import { parseBootScriptSettings } from '../../../lib/local/models/software.js';

const encoded = (text: string) => Buffer.from(text).toString('base64');

describe('parseBootScriptSettings', () => {
  it('reads only the settings at the top of a boot script', () => {
    const script = buildBootScript('swarm/worker', { Path: '/holdfast/a/b', Heartbeat: '' }, "Later='no'");
    expect(parseBootScriptSettings(encoded(script))).toEqual([
      { flavor: 'swarm/worker', settings: { Path: '/holdfast/a/b', Heartbeat: '' } },
    ]);
  });

  it('finds every flavor in combined scripts, in order', () => {
    const joined = [buildBootScript('vanilla', {}), buildBootScript('etcd', { Path: '/p' })].join('\n');
    expect(parseBootScriptSettings(encoded(joined)).map(({ flavor }) => flavor)).toEqual(['vanilla', 'etcd']);
  });

  it('reads gzipped user data, as cloud-init does', () => {
    const script = buildBootScript('etcd', { Path: '/p' });
    expect(parseBootScriptSettings(gzipSync(script).toString('base64'))).toEqual(
      parseBootScriptSettings(encoded(script)),
    );
  });

  it("finds no software in a user's own script, or without a script", () => {
    expect(parseBootScriptSettings(encoded("#!/bin/sh\nName='web'\necho hello\n"))).toEqual([]);
    expect(parseBootScriptSettings(undefined)).toEqual([]);
  });
});
