import { createHmac } from 'node:crypto';
import { teamsMessage } from './teams-card.ts';

export const CHAT_FORMATS = ['slack', 'dingtalk', 'feishu', 'wecom', 'teams', 'discord'] as const;
export type ChatFormatName = (typeof CHAT_FORMATS)[number];

/** The request and response format of the bots of a chat service. */
export interface ChatFormat {
  title: string;
  /** Matches the host names of the chat service's webhooks. */
  hosts: RegExp;
  /** Minimum interval between two messages, from the service's rate limit. */
  paceMs: number;
  textBytesMax: number;
  /** Escapes text, so that the chat does not interpret key names as mentions or links. */
  escape: (text: string) => string;
  request: (text: string, call: { url: URL; secret: string | undefined; nowMs: number }) => { url: URL; body: object };
  /**
   * The fields in which a response with HTTP status 200 reports its error code. The code 0 means success. The list is empty if the chat
   * service reports errors only by the HTTP status.
   */
  codeFields: readonly string[];
  /** Matches a response that has status 200 but reports a failure in its body. The capture group is the real HTTP status. */
  failure?: RegExp;
  /** The error codes that mean that the rate limit was exceeded. */
  rateCodes: readonly number[];
  /** Explanations by error code. The service's own error text is never shown, because it may contain the secret webhook URL. */
  causes: Readonly<Record<number, string>>;
}

/** Disables mention tags, such as `<at user_id="all">` in Feishu and `<@all>` in WeCom, by inserting a zero-width space. */
const withoutMentions = (text: string): string => text.replaceAll(/<(?=at\b|@)/gi, '<\u200B');

export const CHATS: Readonly<Record<ChatFormatName, ChatFormat>> = {
  // Slack allows one message a second, and answers further messages with 429 and Retry-After (docs.slack.dev, "Rate limits").
  slack: {
    title: 'Slack',
    hosts: /^hooks\.slack(?:-gov)?\.com$/,
    paceMs: 1_000,
    textBytesMax: 4_000,
    escape: (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
    request: (text, { url }) => ({ url, body: { text, mrkdwn: false } }),
    codeFields: [],
    rateCodes: [],
    causes: {},
  },
  // DingTalk allows 20 messages a minute, and blocks a bot that sends more for ten minutes (open.dingtalk.com, custom robots).
  dingtalk: {
    title: 'DingTalk',
    hosts: /^oapi\.dingtalk\.(?:com|io)$/,
    paceMs: 3_200,
    textBytesMax: 4_000,
    escape: (text) => text,
    request: (text, { url, secret, nowMs }) => {
      const signed = new URL(url);
      if (secret !== undefined) {
        signed.searchParams.set('timestamp', String(nowMs));
        signed.searchParams.set('sign', createHmac('sha256', secret).update(`${nowMs}\n${secret}`).digest('base64'));
      }
      return { url: signed, body: { msgtype: 'text', text: { content: text } } };
    },
    codeFields: ['errcode'],
    rateCodes: [130_101, 410_100, 660_026],
    causes: {
      90_030: 'the DingTalk message quota of the organization is used up',
      300_001: 'the access token is wrong',
      300_005: 'the access token is wrong',
      310_000: 'the signature, the keyword or the IP address does not match the security settings of the chat robot',
    },
  },
  // Feishu allows 100 messages a minute (open.feishu.cn, custom bots). The signature is an HMAC of an empty message, and the HMAC key
  // consists of the timestamp and the secret.
  feishu: {
    title: 'Feishu',
    hosts: /^open\.(?:feishu\.cn|larksuite\.com)$/,
    paceMs: 650,
    textBytesMax: 4_000,
    escape: withoutMentions,
    request: (text, { url, secret, nowMs }) => {
      const timestamp = String(Math.floor(nowMs / 1_000));
      const signature =
        secret === undefined
          ? {}
          : { timestamp, sign: createHmac('sha256', `${timestamp}\n${secret}`).digest('base64') };
      return { url, body: { ...signature, msg_type: 'text', content: { text } } };
    },
    codeFields: ['code', 'StatusCode'],
    rateCodes: [9_499, 11_232],
    causes: {
      19_001: 'the webhook URL of the chat bot is wrong',
      19_021: 'the signature is wrong, or the clock of this host is off by more than an hour',
      19_022: 'the IP address of this host is not on the allowlist of the chat bot',
      19_024: 'the message does not contain the keyword that the chat bot requires',
    },
  },
  // WeCom allows 20 messages a minute, each of up to 2,048 bytes (developer.work.weixin.qq.com/document/path/91770). The key in the URL is
  // the only secret.
  wecom: {
    title: 'WeCom',
    hosts: /^qyapi\.weixin\.qq\.com$/,
    paceMs: 3_200,
    textBytesMax: 2_048,
    escape: withoutMentions,
    request: (text, { url }) => ({ url, body: { msgtype: 'text', text: { content: text } } }),
    codeFields: ['errcode'],
    rateCodes: [45_009, 45_033],
    causes: { 93_000: 'the key in the webhook URL of the chat robot is wrong' },
  },
  // Teams allows 60 messages in 30 s (MicrosoftDocs/msteams-docs, "Rate limiting for connectors"). With this text size, five texts and
  // their cards together stay below the Teams size limit of 28 KB.
  teams: {
    title: 'Teams',
    hosts: /\.webhook\.office\.com$/,
    paceMs: 550,
    textBytesMax: 3_000,
    escape: withoutMentions,
    request: (text, { url }) => ({ url, body: teamsMessage([text]) }),
    failure: /endpoint returned HTTP error (\d{3})/,
    codeFields: [],
    rateCodes: [],
    causes: {},
  },
  // Discord allows 2,000 characters per message (discord.com/developers/docs, "Execute Webhook"). Without the parameter `wait`, it returns
  // no error for a message that it did not save.
  discord: {
    title: 'Discord',
    hosts: /^(?:(?:canary|ptb)\.)?discord(?:app)?\.com$/,
    paceMs: 2_000,
    textBytesMax: 2_000,
    escape: (text) => text.replaceAll(/[\\*_~`|<]|(?<=\])\(/g, '\\$&'),
    request: (content, { url }) => {
      const confirmed = new URL(url);
      confirmed.searchParams.set('wait', 'true');
      return { url: confirmed, body: { content, allowed_mentions: { parse: [] } } };
    },
    codeFields: [],
    rateCodes: [],
    causes: {},
  },
};

/** Returns the chat format for a URL, if its host belongs to a known chat service. */
export function chatFormatOf({ hostname }: URL): ChatFormatName | undefined {
  return CHAT_FORMATS.find((name) => CHATS[name].hosts.test(hostname));
}
