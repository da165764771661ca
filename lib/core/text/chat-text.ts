/** Half of what Slack takes as one text (Block Kit, "Section block": 3,000 characters). */
const MAX_CHAT_CHARACTERS = 1_500;

/**
 * Slack reads these three as markup wherever they stand, and wants them so as text (Slack, "Formatting message text", "Escaping
 * text"). Anything else is text between backticks, which a backtick would end.
 */
const AS_TEXT: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '`': "'" };

/** Untrusted text, escaped and shortened so that it can stand between backticks in a chat's Markdown. */
export const escapeForChat = (text: string): string => {
  let said = '';
  for (const character of text) {
    const next = AS_TEXT[character] ?? character;
    if (said.length + next.length >= MAX_CHAT_CHARACTERS) return `${said}…`;
    said += next;
  }
  return said;
};
