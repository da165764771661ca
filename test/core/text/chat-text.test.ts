import { describe, expect, it } from 'vitest';
import { escapeForChat } from '../../../lib/core/text/chat-text.js';

describe('text in a chat', () => {
  it('contains no markup, whoever wrote it', () => {
    expect(escapeForChat('<!channel> `rm` & *bold* <http://a.example|click>')).toBe(
      "&lt;!channel&gt; 'rm' &amp; *bold* &lt;http://a.example|click&gt;",
    );
  });

  it('is truncated to the limit, and never within a character', () => {
    expect(escapeForChat('a'.repeat(1_499))).toBe('a'.repeat(1_499));
    expect(escapeForChat('a'.repeat(5_000))).toBe(`${'a'.repeat(1_499)}…`);
    expect(escapeForChat('&'.repeat(5_000))).toBe(`${'&amp;'.repeat(299)}…`);
    expect(escapeForChat('😀'.repeat(5_000))).toBe(`${'😀'.repeat(749)}…`);
  });
});
