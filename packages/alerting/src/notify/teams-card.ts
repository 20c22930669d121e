const WORKFLOW_HOSTS = /\.(?:logic\.azure\.(?:com|us|cn)|api\.powerplatform\.com)$/;

/**
 * Returns whether a URL may be a Teams workflow. That is not certain, because other Power Automate and Logic Apps flows use the same hosts,
 * and may expect the etcd-ops JSON format.
 */
export function isMicrosoftWorkflow({ hostname }: URL): boolean {
  return WORKFLOW_HOSTS.test(hostname);
}

/**
 * Returns a message with an Adaptive Card for each text ("Send Adaptive Cards using an Incoming Webhook" in MicrosoftDocs/msteams-docs).
 * The cards use a TextRun, which unlike a TextBlock does not interpret Markdown (see the schema of Adaptive Cards 1.2). So key names and
 * commands are shown unchanged.
 */
export function teamsMessage(texts: readonly string[]): object {
  const attachments = texts.map((cardText) => ({
    contentType: 'application/vnd.microsoft.card.adaptive',
    contentUrl: null,
    content: {
      $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
      type: 'AdaptiveCard',
      version: '1.2',
      body: cardText
        .split('\n')
        .filter(Boolean)
        .map((text) => ({ type: 'RichTextBlock', inlines: [{ type: 'TextRun', text }] })),
    },
  }));
  return { type: 'message', attachments };
}
