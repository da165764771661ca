import { describe, expect, it } from 'vitest';
import { userDataWarnings } from '../../lib/config/boot-warnings.js';

const warningsOf = (...lines: string[]) => userDataWarnings(['#cloud-config', ...lines].join('\n'), true);

describe('the warnings about cloud-config', () => {
  it('name the line of invalid YAML', () => {
    expect(warningsOf('runcmd:', '  - a', ' b: c')).toEqual([
      expect.stringContaining('invalid YAML in its line 4'),
    ]);
  });

  it('say that commands without a key do not run', () => {
    expect(warningsOf('dnf install -y app')).toEqual([expect.stringContaining('has no keys')]);
  });

  it('accept what cloud-init accepts', () => {
    expect(warningsOf('runcmd: [a]', 'runcmd: [b]', 'write_files: [{ content: !!binary eA== }]')).toEqual([]);
    expect(warningsOf('# nothing yet')).toEqual([]);
    expect(userDataWarnings('#cloud-config-archive\n- type: text/cloud-config', true)).toEqual([]);
  });
});
